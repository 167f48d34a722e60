# Simulation for every change and every night. Copy to .github/workflows/simulation.yml.
name: simulation
on:
  pull_request:
  schedule: [{ cron: "17 2 * * *" }]
jobs:
  fuzz:
    runs-on: ubuntu-latest
    container: swift:6.2
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - run: swift build -c release --product orrery
      - name: Search for failures
        # A change gets a few minutes with seeds that follow from its commit, so that anyone can repeat
        # them; the night gets an hour with fresh ones. What is found shows beside the change.
        run: |
          .build/release/orrery fuzz raft/swarm fencing/swarm \
            --for ${{ github.event_name == 'schedule' && '60m' || '4m' }} \
            --seed-from "${{ github.sha }}${{ github.event_name == 'schedule' && github.run_id || '' }}" \
            --results findings.jsonl --junit junit.xml --sarif findings.sarif
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with: { name: findings, path: "findings.jsonl\njunit.xml\nfindings.sarif", if-no-files-found: ignore }
