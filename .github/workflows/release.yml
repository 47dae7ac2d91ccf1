name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  audit:
    uses: ./.github/workflows/audit.yml

  lanes:
    uses: ./.github/workflows/lanes.yml
    with:
      lanes: proof platforms

  archives:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The native executables need the glibc that they were linked with, so this is older than the runner.
    container: buildpack-deps:bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The version counts commits.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check the tag
        run: |
          expected=v$(eng/version)
          [ "$GITHUB_REF_NAME" = "$expected" ] || { echo "This commit's tag must be $expected." && exit 1; }
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: azure/setup-helm@v4
      - run: make release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: out/release
          if-no-files-found: error

  # Each architecture builds on its own runner, because .NET does not support qemu.
  image:
    needs: [audit, lanes, archives]
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v4
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Build, check and push the image
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version-${{ matrix.architecture }}
          docker build --tag "$image" --build-arg "COMMIT_COUNT=${version##*.}" \
            --build-arg "SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.version=$version" --label "org.opencontainers.image.revision=$GITHUB_SHA" .
          [ "$(docker run --rm --entrypoint walrus "$image" --version)" = "walrus $version" ]
          docker run --rm --entrypoint ls "$image" /opt/walrus/licenses/walrus{,-cli}.third-party.txt
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Combine the images, and draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag --title "Walrus ${GITHUB_REF_NAME#v}" \
            --notes "Image: $image. Changes: $GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md"
