import Determinism
import OrreryBase
import ProtocolKit
import Simulation
import Supervisor

/// Schedules the commands of one test template, which may be spread over several nodes.
///
/// One `first_` runs in the boot, drivers and `anytime_` in the chaos phase, and one `eventually_` or `finally_`
/// alone after the heal. All decisions are made in the steps of one client, by its clock.
final class TestComposer {
  private enum Phase {
    case awaitingSetup, preparing, prepared, driving, draining, checking, done
  }

  private static let poll: Int64 = NodeTimer.pollInterval.count
  /// How long an `anytime_` command may delay `finally_`; it may be a loop that never ends.
  private static let anytimeGrace: Int64 = 10_000_000_000

  private let cluster: Cluster
  private let active: ActiveCommands
  private var phase: Phase = .awaitingSetup
  /// The commands of all templates, and of the chosen one.
  private var found: [TestCommand] = []
  private var template: [TestCommand] = []
  /// Either one singleton driver, which runs once, or all parallel and serial drivers.
  private var drivers: [TestCommand] = []
  private var last: TestCommand?
  /// How many drivers may run at once, and the longest pause between two starts.
  private var width: Int = 1
  private var pause: UInt64 = 1
  /// The driver that starts as soon as it may.
  private var chosen: TestCommand?
  private var nextStart: Int64 = 0
  private var endOfGrace: Int64?
  private var draws: UInt64 = 0

  init(in cluster: Cluster) {
    self.cluster = cluster
    active = ActiveCommands(reportingTo: cluster.verdicts)
  }

  var isDone: Bool { phase == .done }

  /// What the boot still waits for, as the rest of a sentence about a client.
  var lack: String? {
    switch phase {
    case .awaitingSetup: "saw no setup_complete from any node"
    case .preparing: "did not finish \(active.all.first?.path ?? "its first command")"
    default: nil
    }
  }

  /// Called after each step of any node; returns when that node has to run again.
  func follow(_ step: ProgramStep, of node: HostedNode, at now: Int64) -> Int64? {
    guard node.hasProgram, step.failure == nil, !isDone else { return nil }
    active.follow(step, of: node)
    let before: Phase = phase
    let leads: Bool = node === cluster.nodes.first(where: { $0.isClient && !$0.isGone })
    let wake: Int64? = leads ? advance(on: node, at: now) : nil
    if active.act(on: node) || phase != before { return now }
    // One node cannot wake another, so those that work together poll.
    let polls: Bool =
      leads
      ? template.contains { $0.node !== node }
      : node.isClient || template.contains { $0.node === node }
    guard polls || phase == .awaitingSetup else { return wake }
    return min(wake ?? .max, now - now % Self.poll + Self.poll)
  }

  private func advance(on client: HostedNode, at now: Int64) -> Int64? {
    switch phase {
    case .awaitingSetup where cluster.verdicts.hasSeenSetup:
      chooseTemplate(for: client)
      one(of: commands(of: [.first])).map(active.add)
      phase = .preparing
    case .preparing where active.all.isEmpty: phase = .prepared
    case .prepared where !cluster.isBooting:
      chooseDrivers()
      phase = .driving
    case .driving:
      let end: Int64 = cluster.programTime(cluster.options.heal) + Self.poll
      guard now >= end else { return min(drive(at: now), end) }
      last = one(of: commands(of: [.eventually, .finally]))
      phase = .draining
    case .draining where active.all.isEmpty:
      let limit: Int64 = cluster.programTime(cluster.options.heal + cluster.options.patience)
      guard last == nil || cluster.areServersReady || now >= limit else { return now + Self.poll }
      last.map(active.add)
      phase = .checking
    case .draining: return drain(at: now)
    case .checking where active.all.isEmpty:
      doubtUnrunCommands()
      phase = .done
    default: break
    }
    return nil
  }

  /// Folders with the same name on several nodes are one template.
  private func chooseTemplate(for client: HostedNode) {
    found = TestCommand.all(in: cluster)
    // The permission for an image covers its commands, and nothing covers those of other nodes.
    let all: [TestCommand] = found.filter { $0.node.program.image != nil }
    if let stray = found.first(where: { $0.node.program.image == nil }) {
      doubt("\(stray.path) did not run on \(stray.node.id), which has no image")
    }
    let names: [String] = all.filter(\.kind.runsInChaos).map(\.file.template).withoutRepeats
    guard let name = one(of: names) else {
      return cluster.verdicts.fail(
        .starts, "has no test template", at: client,
        detail:
          "has no executable driver in \(AntithesisFiles.templateFolder), nor has any other container"
      )
    }
    if let stray = all.first(where: { !names.contains($0.file.template) }) {
      doubt("\(stray.path) never runs, since its template has no executable driver")
    }
    template = all.filter { $0.file.template == name }
  }

  private func chooseDrivers() {
    drivers = commands(of: [.parallel, .serial])
    if let driver = one(of: commands(of: TestCommand.Kind.drivers)), driver.kind == .singleton {
      drivers = [driver]
    }
    width = 2 + Int(draw().below(4))
    pause = 500_000_000 << draw().below(3)
  }

  private func drive(at now: Int64) -> Int64 {
    guard now >= nextStart else { return nextStart }
    let others: [TestCommand.Kind] = active.all.map(\.kind).filter { $0 != .anytime }
    if others.count == active.all.count, draw().below(3) == 0 {
      one(of: commands(of: [.anytime]).filter(\.node.acceptsCommands)).map(active.add)
    }
    chosen = chosen ?? one(of: drivers.filter(\.node.acceptsCommands))
    // Starts in the same instant are the likeliest to race.
    nextStart = now + (draw().below(3) == 0 ? 1 : Int64(draw().below(pause)))
    guard let next = chosen,
      others.isEmpty
        || others.count < width && (others + [next.kind]).allSatisfy({ $0 == .parallel })
    else { return nextStart }
    chosen = nil
    drivers = next.kind == .singleton ? [] : drivers
    active.add(next)
    return nextStart
  }

  /// Clears the way for the last command, which may destroy what the others rely on.
  private func drain(at now: Int64) -> Int64? {
    guard let last else { return nil }
    if last.kind == .finally {
      guard active.all.allSatisfy({ $0.kind == .anytime }) else { return nil }
      let end: Int64 = endOfGrace ?? now + Self.anytimeGrace
      endOfGrace = end
      guard now >= end else { return end }
    }
    active.cancelAll()
    return now + Self.poll
  }

  private func doubtUnrunCommands() {
    let known: [String] = found.map(\.path)
    let covered: [String] = active.ended + template.filter(\.isAvailable).map(\.path)
    if let stray = template.first(where: { !covered.contains($0.path) }) {
      doubt("\(stray.path) did not run, since the container of \(stray.node.id) had ended")
    } else if let late = TestCommand.all(in: cluster).first(where: { !known.contains($0.path) }) {
      doubt("\(late.path) did not run, since it appeared on \(late.node.id) after setup_complete")
    } else if active.ended.allSatisfy(template.filter { $0.kind == .first }.map(\.path).contains) {
      doubt("no test command ran to its end")
    }
  }

  private func doubt(_ reason: String) {
    cluster.verdicts.leaveUndecided(.testPasses, because: reason)
  }

  private func commands(of kinds: [TestCommand.Kind]) -> [TestCommand] {
    template.filter { kinds.contains($0.kind) && $0.isAvailable }
  }

  private func draw() -> Draw {
    draws += 1
    return cluster.randomness.draw(.nodeChoice, 2 << 32, draws)
  }

  private func one<Choice>(of choices: [Choice]) -> Choice? {
    choices.isEmpty ? nil : choices[Int(draw().below(UInt64(choices.count)))]
  }
}
