# Needs the variables MAVEN_URL and REGISTRY, and the secrets MAVEN_USER, MAVEN_PASSWORD, REGISTRY_USER and REGISTRY_PASSWORD.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read
  release:
    needs: ci
    runs-on: ubuntu-24.04
    # The build of the image needs root, and mounts folders.
    container:
      image: debian:12
      options: --privileged
    env:
      MAVEN_URL: ${{ vars.MAVEN_URL }}
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - run: apt-get update -q && apt-get install -qy buildah curl gh git python3 skopeo unzip
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/checkout@v4
      - uses: azure/setup-helm@v4
        with:
          version: v3.19.0
      - run: git config --global --add safe.directory '*' && tools/release/release
      - name: The tag names this version
        run: test -f "target/release/flowcut-${GITHUB_REF_NAME#v}-image.tar"
      - name: Publish
        run: |
          printenv REGISTRY_PASSWORD | skopeo login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}"
          printenv REGISTRY_PASSWORD | helm registry login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}"
          echo '<settings><servers><server><id>flowcut</id><username>${env.MAVEN_USER}</username>
            <password>${env.MAVEN_PASSWORD}</password></server></servers></settings>' >"$RUNNER_TEMP/settings.xml"
          MAVEN_ARGS="--settings $RUNNER_TEMP/settings.xml" tools/release/publish "$MAVEN_URL" "$REGISTRY"
          gh release create "$GITHUB_REF_NAME" --generate-notes $(find target/release -maxdepth 1 -type f)
        env:
          GH_TOKEN: ${{ github.token }}
          MAVEN_USER: ${{ secrets.MAVEN_USER }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
  # It is too large for the files of a release, so it goes to the registry alone.
  cuda-image:
    needs: release
    runs-on: ubuntu-24.04
    steps:
      - name: Make room
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - uses: actions/checkout@v4
      - run: |
          image=$REGISTRY/flowcut:${GITHUB_REF_NAME#v}-cuda
          docker build -f worker/Dockerfile --target cuda -t "$image" .
          docker run --rm "$image" demo
          printenv REGISTRY_PASSWORD | docker login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}"
          docker push "$image"
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
  other-archives:
    needs: release
    strategy:
      matrix:
        runner: [ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: tools/release/release archive
      - run: tar -xzf target/release/flowcut-*.tar.gz && flowcut-*/flowcut demo
      - run: |
          archive=$(echo flowcut-*.tar.gz)
          shasum -a 256 "$archive" >"$archive.sha256"
          gh release upload "$GITHUB_REF_NAME" "$archive" "$archive.sha256"
        working-directory: target/release
        env:
          GH_TOKEN: ${{ github.token }}
