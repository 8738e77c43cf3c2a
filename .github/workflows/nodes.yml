name: nodes
on:
  schedule:
    - cron: '41 2 * * 6'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  suites:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(tests/kafka/nodes --list | jq --raw-input --null-input --compact-output '[inputs]')" >>"$GITHUB_OUTPUT"
  nodes:
    needs: suites
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.suites.outputs.names) }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/setup-java
      - run: sudo --preserve-env=PATH,HOME make test-nodes SUITE=${{ matrix.suite }}
