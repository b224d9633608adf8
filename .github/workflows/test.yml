name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      # The nightly run, one that is started by hand, a release's tag and its pull request take the long tier.
      LONG: >-
        ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        || github.ref_type == 'tag' || startsWith(github.head_ref, 'release/') }}
    container:
      # test.sh installs packages of Debian 12. Ubuntu has Chromium only as a snap. This image adds git, curl and ICU.
      image: buildpack-deps:bookworm
      # Tests create namespaces, and wait until orphaned processes are reaped. Chromium needs shared memory.
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests read the commits of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        if: env.LONG == 'true'
        with:
          # tests/fetch.sh looks for it on the PATH.
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Test
        # The runner's user owns the checkout and the home directory, and git and ssh refuse those of another user.
        run: |
          chown -R root:root .
          export HOME=/root
          if [ "$LONG" = true ]; then ./test.sh --long; else .ci/run; fi

  portable:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
        env:
          # Apart from the SDKs of the image, of which dotnet would use the newest.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - name: Test
        shell: bash
        run: tests/portable.sh
