# A pipeline job that checks the flags of a cluster before they are deployed. It
# expects the archive of a krabka-format release in the repository.
name: check-cluster
on:
  pull_request:
    paths: [cluster.nodes]
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - run: tar -xzf krabka-format-*-x86_64-linux.tar.gz --strip-components=1
      - run: ./krabka-format check cluster.nodes
