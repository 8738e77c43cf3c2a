# These hooks run a program that is in PATH. docs/guide/ci.md has one that installs it.
- id: krabka-format-check
  name: check Kafka configurations
  entry: krabka-format kafka-storage check --each
  language: system
  files: ((^|/)(server|broker|controller)[^/]*\.properties|\.ya?ml)$
  exclude: (log4j|logging)[^/]*$
  # A manifest needs the ConfigMaps among the other files.
  require_serial: true
- id: kafka-storage-check
  name: check Kafka configurations
  entry: kafka-storage check --each
  language: system
  files: ((^|/)(server|broker|controller)[^/]*\.properties|\.ya?ml)$
  exclude: (log4j|logging)[^/]*$
  # A manifest needs the ConfigMaps among the other files.
  require_serial: true
