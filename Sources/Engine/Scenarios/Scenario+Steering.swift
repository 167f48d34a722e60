import Determinism
import Simulation
import Text

extension Scenario.World {
  /// The value of `phases.chaos` by which the test program ends the phase.
  private static let untilTestEnds: String = "test"

  /// The length from which other times are derived.
  var usualChaos: Nanoseconds {
    chaosEndsWithTest ? WorldConfiguration.usualTestLength : chaos
  }

  /// Reads `phases.chaos`; nil if it lasts as long as the test.
  static func chaos(_ value: StrictValue) throws(ScenarioError) -> Nanoseconds? {
    guard value.value.kind != .string(untilTestEnds) else { return nil }
    do throws(ScenarioError) {
      return try value.duration()
    } catch {
      // The schema has both forms; repairs of a file need the one.
      guard DecoderProbe.isAnswer(error) else { throw error }
      throw error.expecting(.value(.either([.duration, .choice([untilTestEnds])])))
    }
  }

  /// Refuses a chaos phase that waits for a test program where there is none.
  func requireTest(
    in file: inout StrictObject, of system: Scenario.System, clients: StrictValue
  ) throws(ScenarioError) {
    guard chaosEndsWithTest, !system.isOfServers || clients.value[["workload"]] != nil,
      let value = file.optional("phases")?.values(of: "chaos").first
    else { return }
    throw value.failure(
      "only a test program of real servers can end the chaos phase",
      hint: "give a duration, such as \"10s\"")
  }
}

/// How a run gets smaller whose test program asks for faults, or ends the chaos phase.
extension ScenarioDraft {
  /// The key of `clients` that lists the requests, from one, that are answered without their fault.
  package static let skippedFaultsKey: String = "skip_faults"

  /// Leaves out the faults of so many requests: all, halves, and at last each by itself.
  package func withoutRequests(_ count: Int) -> [Change] {
    var (changes, size): ([Change], Int) = ([], count)
    while size > 0 {
      for start in stride(from: 1, through: count, by: size).reversed() {
        let numbers: [Int] = Array(start..<min(start + size, count + 1))
        changes.append { $0.skipping(numbers) }
      }
      size /= 2
    }
    return changes
  }

  /// Leaves out at once the faults that the test does not live to see.
  package func withoutFaults(afterNanoseconds end: Int64) -> [Change] {
    guard document[["phases", "chaos"]]?.kind == .string("test") else { return [] }
    let change: Change = { draft in
      let changed: JSON5Value? = draft.document.changing(["faults", "script"]) { script in
        .list(
          script.children.map(\.value).filter { entry in
            guard case .string(let time) = entry[["at"]]?.kind else { return true }
            return (try? DurationText.parse(time, allowsNegative: false))?.count ?? 0 <= end
          })
      }
      return changed.map { ScenarioDraft($0) }.flatMap { $0 == draft ? nil : $0 }
    }
    return [change]
  }

  private func skipping(_ numbers: [Int]) -> ScenarioDraft? {
    guard let clients = document[["clients"]] else { return nil }
    let old: [Int] = (clients[[Self.skippedFaultsKey]]?.children ?? []).compactMap {
      if case .integer(let number) = $0.value.kind { Int(clamping: number) } else { nil }
    }
    let added: [Int] = numbers.filter { !old.contains($0) }
    guard !added.isEmpty else { return nil }
    let list: JSON5Value = .list((old + added).sorted().map { .integer($0) })
    return ScenarioDraft(
      document.setting("clients", to: clients.setting(Self.skippedFaultsKey, to: list)))
  }
}
