import Determinism
import OrreryPlatform

/// Tries each hook once, since all of them rest on details of the runtime that a new toolchain may change.
package enum SelfTest {
  /// Why nothing can be simulated in this process, if that is so.
  package static let refusal: String? = complaint().map {
    "Orrery cannot simulate async code here: \($0). It is tested with Swift 6.3 on Linux, with the standard "
      + "library linked dynamically, and with no other library that replaces the runtime's executor hooks"
  }

  private actor Counter {
    var count: Int = 0
    func add() { count += 1 }
  }

  private struct Complaint: Error, CustomStringConvertible {
    let description: String
  }

  private static func complaint() -> String? {
    guard Scheduler.areHooksInstalled else { return "the runtime's tasks have an unknown layout" }
    let runs: [Run] = (0..<2).map { _ in
      Run(Trial(stepLimit: 1_000, allowsLeaks: false, body: probe), seed: 1, scheduling: .random)
    }
    if let escape = runs[0].scheduler.escape { return "its self-test escaped: \(escape)" }
    if let failure = runs[0].failure { return "its self-test failed: \(failure.text)" }
    return runs[0].digest == runs[1].digest ? nil : "random numbers are not seeded"
  }

  @Sendable @concurrent private static func probe() async throws {
    let counter: Counter = Counter()
    async let child: Void = counter.add()
    await withTaskGroup { group in group.addTask { await counter.add() } }
    await Task.detached { await counter.add() }.value
    await Task { @MainActor in await counter.add() }.value
    await child
    guard await counter.count == 4, Scheduler.current?.creation.count == 5 else {
      throw Complaint(description: "the creation of tasks is not seen")
    }
    guard simulatesSystem else { return }
    let (start, date): (ContinuousClock.Instant, Date) = (.now, Date())
    try await Task.sleep(for: .seconds(60))
    guard .now - start == .seconds(60), Date().timeIntervalSince(date) == 60 else {
      throw Complaint(description: "the clocks are not virtual")
    }
    Scheduler.current?.digest.absorb("\(Int.random(in: .min ... .max)) \(UUID())")
  }
}
