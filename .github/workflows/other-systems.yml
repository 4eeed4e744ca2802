# These jobs have never run, so they are started by hand. Once they pass, move them to ci.yml.
name: macOS and Windows

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # These systems have no redis-server 7.0.15, so the tests that compare with it run only in ci.yml.
  other-systems:
    name: npm test (Node ${{ matrix.node }}, ${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm test
