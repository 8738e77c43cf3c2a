name: setup-java
description: Installs the Java and the Maven that the tests need
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    # The runner's own Maven is older.
    - shell: bash
      run: |
        mvn --quiet --batch-mode --strict-checksums dependency:unpack \
          -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory="$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
