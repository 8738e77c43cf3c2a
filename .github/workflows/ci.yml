name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # The checks compare with the latest release.
          fetch-depth: 0
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/setup-java
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/krabka-format
            target
          key: ci-${{ hashFiles('rust-toolchain.toml', 'Cargo.toml', '**/Cargo.lock', 'scripts/pinned-tool', 'tests/kafka/pom.xml') }}
      - run: sudo --preserve-env=PATH,HOME .ci/run
      - name: Let the cache read what root has written
        run: sudo chown -R "$USER" ~/.cargo/registry ~/.cache/krabka-format target
  check-release:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/setup-java
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo --preserve-env=PATH,HOME make check-release
  dist:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install --yes gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user skopeo
      - run: make dist
      - run: sudo --preserve-env=PATH make check-dist
      - run: packaging/check-reproducible
      - uses: actions/upload-artifact@v7
        with:
          name: npm-package
          path: dist/*-npm.tgz
  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: rustup target add wasm32-wasip1
      - run: cargo install --locked --path host --bin krabka-format
      - run: packaging/check-installed
      - run: packaging/check-installed --sandbox
  npm-package:
    needs: dist
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
        with:
          sparse-checkout: |
            packaging
            tests/data/compose
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: npm-package
      - run: npm install --global ./*-npm.tgz
      - run: packaging/check-installed
