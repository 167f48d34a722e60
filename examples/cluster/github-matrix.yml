# One campaign over many runners: every job of the matrix makes its part of the runs. Replace the packages,
# the scenario, and OWNER/orrery, which stands for a repository of Orrery that has a release.
name: campaign
on: { workflow_dispatch: { inputs: { seed: { default: "7" } } } }
permissions: { contents: read }
jobs:
  part:
    runs-on: ubuntu-24.04
    strategy: { fail-fast: false, matrix: { part: [1, 2, 3, 4, 5, 6, 7, 8] } }
    steps:
      - uses: actions/checkout@v4
      - name: Install what the scenario starts
        run: sudo apt-get update && sudo apt-get install -y postgresql python3-psycopg2
      - uses: OWNER/orrery@v0.6.0
        with:
          scenarios: simulation/swarm.json5
          arguments: --runs 2000
          seed-from: ${{ inputs.seed }}
          part: ${{ matrix.part }}/8
          artifact: part-${{ matrix.part }}
  merge:
    needs: part
    # Also after a part has failed or lost its runner: the merge names the parts that are missing.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: OWNER/orrery@v0.6.0
        with: { real-servers: "false" }
      - uses: actions/download-artifact@v4
        with: { pattern: "part-*", path: parts }
      - run: orrery merge parts/*/findings.jsonl
