# Tests your servers for every change and every night. Copy it to .github/workflows/simulation.yml, and replace
# the packages, the scenario, and OWNER/orrery, which stands for a repository of Orrery that has a release.
name: simulation
on:
  pull_request:
  schedule: [{ cron: "17 2 * * *" }]
permissions:
  contents: read
  # For the upload to code scanning; a private repository needs both.
  security-events: write
  actions: read
jobs:
  fuzz:
    # Without `container`, from which the action could not lift the host's restriction on user namespaces.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - name: Install what the scenario starts
        run: sudo apt-get update && sudo apt-get install -y postgresql python3-psycopg2
      - uses: OWNER/orrery@v0.6.0
        id: orrery
        # A change gets a few minutes with seeds that follow from its commit; the night gets an hour with fresh ones.
        with:
          scenarios: simulation/swarm.json5
          arguments: --for ${{ github.event_name == 'schedule' && '60m' || '4m' }}
          seed-from: ${{ github.sha }}${{ github.event_name == 'schedule' && github.run_id || '' }}
      # Remove this step if code scanning is not enabled for the repository.
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && contains(fromJSON('["0", "1", "2"]'), steps.orrery.outputs.exit-code) }}
        with: { sarif_file: "${{ steps.orrery.outputs.reports }}/findings.sarif", category: orrery }
