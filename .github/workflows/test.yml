# The quick suite on Linux and macOS, and a developer's first steps on Windows. The full check, .ci/run, needs Debian and root.
name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os:
          - ubuntu-24.04 # x64
          - ubuntu-24.04-arm
          - macos-15-intel
          - macos-15 # arm64
        shard: [1, 2]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run check
        if: matrix.os == 'ubuntu-24.04' && matrix.shard == 1
      - run: npm test -- --quick --shard ${{ matrix.shard }}/2
      - name: Fail over between real processes
        if: matrix.shard == 2
        run: npm run tutorial

  windows:
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run example
      - run: npm run example:aeron
      - run: npm run tutorial
      - run: npx aeron new ../bank
      - run: npm install
        working-directory: ../bank
      - run: npm test
        working-directory: ../bank
      - name: Follow the quick start
        run: node build/test/platform/dev-story-main.js ../bank 9100
      - name: Check the platform's contract
        if: ${{ !cancelled() }}
        run: node --test build/test/platform/native.test.js build/test/platform/windows-rules-main.js build/test/cli/windows-habits-main.js
