# The hook runs the kafka-storage that is in PATH. docs/CONFIGURATION.md has one that installs it.
- id: kafka-storage-check
  name: check Kafka configurations
  entry: kafka-storage check --each
  language: system
  files: (^|/)((server|broker|controller)[^/]*\.properties|(docker-)?compose[^/]*\.ya?ml)$
