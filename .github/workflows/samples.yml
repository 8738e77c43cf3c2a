# Runs one scenario of each suite that is too long for a hosted runner, so that none breaks unseen.
name: samples
on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  sample:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        targets:
          - dist test-platforms ARCHITECTURE=x86_64 PLATFORM=systemd SCENARIO=package
          - test-volumes VOLUME=nfs-root-squash
          - test-power-cuts WORKLOAD=native-kafka FILE_SYSTEM=ext4
          - mutants MODULE=core/format/src/log_directories SAMPLE=10 SEED=1
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/setup-java
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo --preserve-env=PATH,HOME make ${{ matrix.targets }}
