import Determinism
import Synchronization

/// The result of a setup command, which this process keeps for all of its runs.
///
/// The command runs supervised, alone and with one seed, so its result is the same in every process.
package final class SetupResult: @unchecked Sendable {
  package struct Recipe: Hashable {
    let plan: HostPlan
    let node: Int
    let user: String
    let files: [String]
    let command: ServerCommand

    package init(plan: HostPlan, node: Int, user: String, files: [String], command: ServerCommand) {
      (self.plan, self.node, self.user) = (plan, node, user)
      (self.files, self.command) = (files, command)
    }
  }

  private static let all: Mutex<[SetupResult]> = Mutex([])
  private static let timeLimit: Int64 = 600_000_000_000

  let recipe: Recipe
  package private(set) var host: (any ServerHost)?
  package private(set) var lastLines: [String] = []
  /// Of the command's output and its end.
  package var checksum: UInt64 { digest.value }
  private var digest: Digest = Digest()
  package private(set) var refusedCalls: [String] = []
  /// The lines of its assertions; the last may lack its line break.
  package private(set) var assertions: [String] = []
  /// What went wrong, as the rest of a sentence about the command.
  package private(set) var complaint: String?
  private var spinningPlace: String?
  package private(set) var end: ProgramFailure?

  /// Sees each step of the command, at a time of its clock, if the command has to run.
  package typealias Watcher = (ProgramStep, Int64) -> Void

  package static func cached(_ recipe: Recipe, instruments: Instruments, watcher: Watcher)
    -> SetupResult
  {
    all.withLock { all in
      if let known = all.first(where: { $0.recipe == recipe }) { return known }
      // Shrinking makes ever new clusters.
      all = all.suffix(31) + [SetupResult(recipe, instruments: instruments, watcher: watcher)]
      return all[all.count - 1]
    }
  }

  init(_ recipe: Recipe, instruments: Instruments, watcher: Watcher) {
    self.recipe = recipe
    do throws(ProgramFailure) {
      let users: [String] = recipe.plan.names.indices.map { $0 == recipe.node ? recipe.user : "" }
      let hosts: [any ServerHost] = try recipe.plan.makeHosts(
        users: users, seed: 0, instruments: instruments)
      let host: any ServerHost = hosts[recipe.node]
      self.host = host
      _ = host.install(recipe.plan.copies(of: recipe.files))
      var command: ServerCommand = recipe.command
      command.isSetup = true
      try host.start(command, seed: UInt64(recipe.node))
      defer { host.stop() }
      try run(host, watcher: watcher)
    } catch {
      end = error
      complaint = error == .exited(code: 0) ? nil : error.description
      if let spinningPlace { complaint? += " beyond spin_limit, in \(spinningPlace)" }
    }
  }

  private func run(_ host: any ServerHost, watcher: Watcher) throws(ProgramFailure) {
    var next: Int64? = 0
    while let now = next, now <= Self.timeLimit {
      let step: HostStep = host.run(at: now, wallClock: now - Self.timeLimit)
      watcher(step.program, now)
      digest.absorb(step.program.digest.value)
      lastLines = (lastLines + step.program.errors.map(\.text)).suffix(100)
      refusedCalls += step.program.refusedCalls.filter { !refusedCalls.contains($0) }
      if !step.program.assertions.isEmpty, assertions.last?.utf8.last != UInt8(ascii: "\n") {
        _ = assertions.popLast()
      }
      assertions += step.program.assertions
      spinningPlace = step.program.spinningPlace
      if let end = step.program.failure { throw end }
      step.sync.map(host.finishSyncs)
      next = step.sync == nil ? step.program.wake : now
    }
    complaint = "did not end within 10 minutes; no other node runs meanwhile"
  }
}
