# A tag such as v0.5.0 becomes a release with the packages, and an image for both processors in the repository's registry.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions: { contents: read }
defaults: { run: { shell: bash } }
jobs:
  package:
    strategy:
      matrix: { runner: [ubuntu-24.04, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.runner }}
    container: swift:6.3.1
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - name: Require the release notes
        run: ls "docs/releases/${GITHUB_REF_NAME#v}.md"
      - run: apt-get update && apt-get install -y --no-install-recommends python3
      # In a container, the checkout belongs to another user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: scripts/package dist
      - name: Require the tag to be the program's version
        run: ls "dist/orrery-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz"
      - uses: actions/upload-artifact@v4
        with: { name: "packages-${{ runner.arch }}", path: dist, if-no-files-found: error }
  arm64:
    needs: package
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    # Ubuntu 24.04 denies an unprivileged container the user namespaces that the supervisor needs.
    container: { image: "debian:12", options: --privileged }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v4
        with: { name: packages-ARM64, path: dist }
      - run: |
          apt-get update
          apt-get install -y gcc gdb golang-go default-jdk-headless python3-pip python3-pytest python3-redis redis-server
      - run: scripts/checks/guests arm64 dist/*.whl
  publish:
    needs: arm64
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: { contents: write, packages: write }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v4
        with: { pattern: "packages-*", path: built }
      - name: Check and join the packages of both processors
        run: |
          mkdir dist
          for folder in built/*; do (cd "$folder" && sha256sum --check SHA256SUMS); done
          cp built/*/orrery* dist
          cat built/*/SHA256SUMS >dist/SHA256SUMS
      - uses: docker/setup-qemu-action@v3
      - name: Name the version and the image
        run: |
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - name: Try the tarball and the action
        uses: ./
        with:
          archive: dist/orrery-${{ env.VERSION }}-linux-x86_64.tar.gz
          scenarios: examples/servers/sqlite/failpoints.json5
          arguments: --runs 30 --seed 1
          seed-from: ""
      # The action has lifted Ubuntu's restriction of user namespaces, without which this container could run no server.
      - name: Build and try the image
        run: |
          docker build -f .github/release.Dockerfile -t "$IMAGE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" dist
          docker run --rm --security-opt seccomp=unconfined --security-opt apparmor=unconfined "$IMAGE" \
            sh -ec 'orrery new cluster sqlite; orrery fuzz sqlite/failpoints.json5 --allow-scenario --runs 30 --seed 1'
      - uses: docker/setup-buildx-action@v3
      # The release comes last, because only the push can be repeated.
      - name: Publish
        env: { GH_TOKEN: "${{ github.token }}" }
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx build --push --platform linux/amd64,linux/arm64 -f .github/release.Dockerfile -t "$IMAGE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" dist
          gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Orrery $VERSION" --notes-file "docs/releases/$VERSION.md"
