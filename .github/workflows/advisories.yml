name: advisories
on:
  push:
    branches: [main]
  schedule:
    - cron: '17 5 * * *'
permissions:
  contents: read
jobs:
  advisories:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - run: make advisories
