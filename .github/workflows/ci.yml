name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  # The release of a tag calls it.
  workflow_call:
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # .ci/run installs Debian's packages, and the builds of images mount folders.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: >-
          apt-get update -q && apt-get install -qy --no-install-recommends
          build-essential bzip2 ca-certificates curl git procps python3-dev python3-venv unzip zstd
      - uses: actions/checkout@v4
        with:
          # The last release is built from the history.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/flowcut
            /root/.m2
          key: services-${{ hashFiles('.python-version', '.ci/installs', '.ci/*.txt', 'tools/models/requirements.txt') }}
      - run: git config --global --add safe.directory '*' && .ci/run ${{ (github.event_name == 'schedule' || github.ref_type == 'tag') && 'all' || '' }}
