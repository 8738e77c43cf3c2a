# These hooks run a program that is in PATH. docs/guide/ci.md has one that installs it.
#
# Each checks all tracked files at every commit: a change to any file, or its removal, can break
# a node that another file defines. Unlike `krabka-format check`, they pass without a node.
# Without `stages`, a hook runs again for each installed hook type, such as commit-msg.
- id: krabka-format-check
  name: check Kafka configurations
  entry: krabka-format kafka-storage check --tracked .
  language: system
  pass_filenames: false
  always_run: true
  stages: [pre-commit, pre-merge-commit, manual]
  minimum_pre_commit_version: 3.2.0
- id: kafka-storage-check
  name: check Kafka configurations
  entry: kafka-storage check --tracked .
  language: system
  pass_filenames: false
  always_run: true
  stages: [pre-commit, pre-merge-commit, manual]
  minimum_pre_commit_version: 3.2.0
