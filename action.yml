name: Orrery
description: Installs Orrery, runs a campaign against your servers, and keeps its reports.
inputs:
  scenarios:
    description: >-
      Scenario files, separated by white space. The commands in them are allowed to run.
      Without any, the action only installs Orrery and prepares the runner.
    default: ""
  arguments:
    description: Options of `orrery fuzz`, with a limit among them. They are split at white space; no shell reads them.
    default: --for 5m
  seed-from:
    description: The text from which the seeds are derived. Make it empty to give `--seed` or `--seeds` in `arguments`.
    default: ${{ github.sha }}
  part:
    description: K/N runs one shard. Findings then do not fail the step, since `orrery merge` judges the campaign.
    default: ""
  working-directory:
    description: Where the campaign runs.
    default: .
  artifact:
    description: The name under which the reports are uploaded, unique in the workflow's run. Empty uploads nothing.
    default: orrery-reports
  real-servers:
    description: >-
      Unless it is `false`, lifts Ubuntu's restriction on user namespaces, for the whole runner until its next boot,
      and fails where real servers cannot run.
    default: "true"
  version:
    description: The tag of the release to install from the action's repository. By default the tag after `@` in `uses`.
    default: ""
  archive:
    description: The path or URL of a tarball to install in place of a release's.
    default: ""
  sha256:
    description: The tarball's checksum. By default it is read from SHA256SUMS beside the tarball.
    default: ""
  token:
    description: A token that may read the releases of the action's repository.
    default: ${{ github.token }}
outputs:
  reports:
    description: The folder with findings.jsonl, junit.xml, findings.sarif, report.html and, after a finding, runs.tar.gz.
    value: ${{ steps.campaign.outputs.reports }}
  exit-code:
    description: The exit code of `orrery fuzz`.
    value: ${{ steps.campaign.outputs.exit-code }}
runs:
  using: composite
  steps:
    - name: Install Orrery
      shell: bash
      env:
        ARCHIVE: ${{ inputs.archive }}
        SHA256: ${{ inputs.sha256 }}
        TAG: ${{ inputs.version || github.action_ref }}
        REPOSITORY: ${{ github.action_repository || github.repository }}
        GH_TOKEN: ${{ inputs.token }}
      run: |
        fail() { echo "::error::$1"; exit 1; }
        fetch() {
          if [[ $1 == *://* ]]; then curl -fsSL --retry 3 -o "$2" --url "$1"; else cp -- "$1" "$2"; fi
        }
        [[ $(uname -sm) =~ ^Linux\ (x86_64|aarch64)$ ]] || fail "Orrery's packages are for Linux on x86-64 and arm64"
        folder=$(mktemp -d "$RUNNER_TEMP/orrery.XXXXXX")
        if test -z "$ARCHIVE"; then
          [[ $TAG == v[0-9]*.*.* ]] || fail "set version to the tag of a release, such as v0.5.0, or set archive"
          command -v gh >/dev/null || fail "downloading a release needs gh: install it, or set archive"
          ARCHIVE=$folder/release/orrery-${TAG#v}-linux-$(uname -m).tar.gz
          gh release download "$TAG" --repo "$REPOSITORY" --dir "$folder/release" \
            --pattern "${ARCHIVE##*/}" --pattern SHA256SUMS
        fi
        fetch "$ARCHIVE" "$folder/orrery.tar.gz" || fail "cannot read the archive"
        if test -z "$SHA256"; then
          fetch "$(dirname -- "$ARCHIVE")/SHA256SUMS" "$folder/SHA256SUMS" || fail "no SHA256SUMS beside the archive: set sha256"
          SHA256=$(awk -v name="${ARCHIVE##*/}" '{ sub(/^(\*|\.\/)/, "", $2) } $2 == name { print $1 }' "$folder/SHA256SUMS")
          test -n "$SHA256" || fail "SHA256SUMS does not list the archive: set sha256"
        fi
        actual=$(sha256sum <"$folder/orrery.tar.gz" | cut -d' ' -f1)
        test "$actual" = "${SHA256,,}" || fail "the archive has the wrong checksum, $actual"
        tar -xzf "$folder/orrery.tar.gz" -C "$folder" --strip-components 1
        "$folder/bin/orrery" --version
        echo "$folder/bin" >>"$GITHUB_PATH"
    - name: Allow user namespaces
      if: ${{ inputs.real-servers != 'false' }}
      shell: bash
      run: |
        key=kernel.apparmor_restrict_unprivileged_userns
        if test "$(sysctl -n "$key" 2>/dev/null)" = 1; then
          sudo -n sysctl -w "$key=0" || sysctl -w "$key=0" || echo "::warning::cannot set $key=0; set it on the host"
        fi
        orrery doctor --require-servers
    - name: Run the campaign
      id: campaign
      if: ${{ inputs.scenarios != '' }}
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        ARGUMENTS: ${{ inputs.arguments }}
        SEED_FROM: ${{ inputs.seed-from }}
        PART: ${{ inputs.part }}
      run: |
        reports=$(mktemp -d "$RUNNER_TEMP/orrery-reports.XXXXXX")
        echo "reports=$reports" >>"$GITHUB_OUTPUT"
        read -ra words <<<"${SCENARIOS//$'\n'/ } ${ARGUMENTS//$'\n'/ }"
        if test -n "$SEED_FROM"; then words+=(--seed-from "$SEED_FROM"); fi
        if test -n "$PART"; then words+=(--part "$PART"); fi
        status=0
        # The input `version` may name a release that has only --page, the older spelling of --output.
        orrery fuzz "${words[@]}" --allow-scenario --results "$reports/findings.jsonl" \
          --junit "$reports/junit.xml" --sarif "$reports/findings.sarif" --page "$reports/report.html" || status=$?
        echo "exit-code=$status" >>"$GITHUB_OUTPUT"
        # An artifact would leave out the hidden files of a server's data, and lose their modes.
        if test -d .orrery/runs; then
          tar -czSf "$reports/runs.tar.gz" -C .orrery runs || echo "::warning::runs.tar.gz is incomplete"
        fi
        if test -n "$PART" && test "$status" -le 2; then exit 0; fi
        exit "$status"
    - name: Keep the reports
      if: ${{ always() && steps.campaign.outputs.reports != '' && inputs.artifact != '' }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.campaign.outputs.reports }}
