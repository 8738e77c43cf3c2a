name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
jobs:
  release:
    # docs/internals/releasing.md names this system.
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Compare the tag with the version in Cargo.toml
        run: grep -qxF "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      # The checkout has the tag without its message.
      - run: git fetch --force origin "refs/tags/$GITHUB_REF_NAME:refs/tags/$GITHUB_REF_NAME"
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install --yes libc6-dev gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user skopeo
      - run: make advisories
      - run: make dist
      - run: sudo --preserve-env=PATH make check-dist
      - name: Add the source of the C libraries that the binaries contain
        run: |
          sudo sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/ubuntu.sources
          sudo apt-get update
          mkdir target/glibc-source && cd target/glibc-source
          apt-get source --download-only "glibc=$(dpkg-query -W -f '${source:Version}' libc-dev-bin)"
          apt-get source --download-only "glibc=$(dpkg-query -W -f '${Version}' libc6-dev-arm64-cross | sed 's/cross.*//')"
          tar -cf ../../dist/glibc-source.tar .
          cd ../../dist && sha256sum glibc-source.tar >>SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --notes-from-tag dist/*
        env:
          GH_TOKEN: ${{ github.token }}
