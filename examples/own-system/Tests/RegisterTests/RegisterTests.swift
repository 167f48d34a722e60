import OrreryTesting

@testable import own_system

@Test func survivesTheSwarm() {
  simulate(.primaryBackup, scenario: "Scenarios/swarm.json5", runs: 20)
}

/// The scenario expects a finding, so this test fails if there is none.
@Test func findsTheKnownBug() {
  simulate(.primaryBackup, scenario: "Scenarios/answers-before-sync.json5")
}
