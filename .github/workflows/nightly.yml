name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The tests run in a container, which cannot unpack another image.
  kafka-libs:
    runs-on: ubuntu-latest
    steps:
      - run: docker cp "$(docker create apache/kafka:4.4.0)":/opt/kafka/libs kafka-libs
      - uses: actions/upload-artifact@v4
        with:
          name: kafka-libs
          path: kafka-libs
          retention-days: 1

  test:
    needs: kafka-libs
    strategy:
      fail-fast: false
      matrix:
        part: [tests, models, cluster, releases, outages, faults, kafka, buckets, aot, platforms, simulation, raft]
    runs-on: ubuntu-latest
    timeout-minutes: 240
    env:
      KAFKA_LIBS: /opt/kafka-libs
    # Tests mount loop devices and create network namespaces. Debian has Chromium as an ordinary package.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Package versions and mixed-version tests need the history.
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/download-artifact@v4
        with:
          name: kafka-libs
          path: /opt/kafka-libs
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run test-all ${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: results-${{ matrix.part }}
          path: out/test-all
