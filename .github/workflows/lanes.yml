name: Lanes

# Runs each part of the given lanes in a job of its own. eng/test-parts lists them.
on:
  workflow_call:
    inputs:
      lanes:
        type: string
        required: true
      targets:
        description: Further targets of the Makefile, each of which gets a job
        type: string
        default: ""

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        shell: bash
        env:
          LANES: ${{ inputs.lanes }}
          TARGETS: ${{ inputs.targets }}
        run: |
          commands=$(eng/test-all --list $LANES | sed 's/^/test-all /' && printf '%s\n' $TARGETS)
          echo "commands=$(jq --raw-input --null-input --compact-output '[inputs | select(. != "")]' <<<"$commands")" >>"$GITHUB_OUTPUT"
      # The tests run in a container, which cannot unpack another image.
      - run: docker cp "$(docker create apache/kafka:4.4.0)":/opt/kafka/libs kafka-libs
      - uses: actions/upload-artifact@v4
        with:
          name: kafka-libs
          path: kafka-libs
          retention-days: 1

  run:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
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
      - run: .ci/run ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ matrix.command }}
          path: |
            out/test-all
            out/soak
            out/fuzz/*/findings
          if-no-files-found: ignore
