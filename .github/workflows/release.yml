# A tag such as v0.4.0 becomes a release with the packages, and an image in the repository's registry.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions: { contents: read }
defaults: { run: { shell: bash } }
jobs:
  package:
    runs-on: ubuntu-24.04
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
        run: ls "dist/orrery-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
      - uses: actions/upload-artifact@v4
        with: { name: packages, path: dist, if-no-files-found: error }
  publish:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: { contents: write, packages: write }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v4
        with: { name: packages, path: dist }
      - run: sha256sum --check SHA256SUMS
        working-directory: dist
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
      - name: Build and try the image
        run: |
          docker build -f .github/release.Dockerfile -t "$IMAGE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" dist
          docker run --rm --security-opt seccomp=unconfined --security-opt apparmor=unconfined "$IMAGE" \
            sh -ec 'orrery new cluster sqlite; orrery fuzz sqlite/failpoints.json5 --allow-scenario --runs 30 --seed 1'
      # The release comes last, because only the push can be repeated.
      - name: Publish
        env: { GH_TOKEN: "${{ github.token }}" }
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$IMAGE"
          gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Orrery $VERSION" --notes-file "docs/releases/$VERSION.md"
