import Simulation
import Text

extension FaultSection {
  static let nemesisKey: String = "nemesis"

  /// Tells the profile what other sections say about it.
  mutating func complete(
    with contract: FaultContract?, for system: Scenario.System, in document: JSON5Value
  ) throws(ScenarioError) {
    (profile.contract, profile.hasHosts) = (contract, system.isOfServers)
    profile.adversarialKinds = AdversarialPreset.kinds(of: profile, in: document)
    profile.productionKinds = ProductionPreset.kinds(of: profile, in: document)
    guard let mix else { return }
    profile.mix = try mix.choice(of: ProductionPreset.mixKey, as: FaultMix.self)
    guard profile.productionKinds == nil, profile.mix != .any else { return }
    throw mix.failure(
      "only real servers under the preset production have a mix, and only without nemesis",
      hint: "remove mix")
  }

  /// Reads `nemesis` and `restart_all`, which both need faults that the profile has already.
  static func readNemesis(
    _ section: inout StrictObject, into profile: inout FaultProfile, in cluster: ClusterShape
  ) throws(ScenarioError) {
    if let value = section.optional(nemesisKey) {
      profile.nemesis = try value.choice(of: nemesisKey, as: NemesisMode.self)
      let preset: JSON5Value? = section.optional(FaultPreset.key)?.value
      guard preset?.kind != .string(AdversarialPreset.name) || profile.nemesis == .adaptive else {
        throw value.failure("the preset has a nemesis of its own", hint: "remove nemesis")
      }
      let isArmed: Bool = profile.entries.contains { profile.isAdaptive($0, in: cluster) }
      guard isArmed || profile.nemesis != .adaptive else {
        throw value.failure(
          "the adaptive nemesis has no fault to place",
          hint: "add a random partition, clog, crash, power-loss, pause or stalled-disk of servers")
      }
    }
    guard let value = section.optional("restart_all") else { return }
    profile.restartsAll = try value.boolean()
    guard profile.restartsAll else { return }
    guard let entry = profile.fullRestart(of: cluster) else {
      throw value.failure(
        "restart_all has no fault to restart servers with", hint: "add a random crash or power-loss"
      )
    }
    guard profile.assumesFullRestart(by: entry, of: cluster) else {
      throw value.failure(
        "restart_all takes down more servers than the system assumes",
        hint: "raise assumes.max_down, or remove restart_all")
    }
  }
}
