# These hooks run a program that is in PATH. docs/guide/ci.md has one that installs it.
#
# Each checks the whole repository at every commit: a change to any file, or its removal, can break
# a node that another file defines. Unlike `krabka-format check`, they pass without a node.
- id: krabka-format-check
  name: check Kafka configurations
  entry: krabka-format kafka-storage check .
  language: system
  pass_filenames: false
  always_run: true
- id: kafka-storage-check
  name: check Kafka configurations
  entry: kafka-storage check .
  language: system
  pass_filenames: false
  always_run: true
