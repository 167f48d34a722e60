import Determinism
import OrreryImages
import ProtocolKit
import Simulation
import Supervisor

/// Schedules the commands of one `TestTemplate` on a client, beside the program that keeps its container up.
///
/// One `first_` runs in the boot, drivers and `anytime_` in the chaos phase, and one `eventually_` or `finally_`
/// after the heal.
final class TemplateClient: TestClient {
  private enum Phase {
    case awaitingSetup, preparing, driving, draining, checking
  }

  private static let poll: Int64 = NodeTimer.pollInterval.count

  let node: HostedNode
  unowned let group: TestGroup
  let deadline: TestDeadline
  var isDone: Bool = false
  private let template: TestTemplate
  /// Either one singleton driver, which runs once, or all parallel and serial drivers.
  private var drivers: [TestTemplate.Command]
  private let last: TestTemplate.Command?
  /// How many drivers may run at once, and the longest pause between two starts.
  private let (width, pause): (Int, UInt64)
  private var phase: Phase = .awaitingSetup
  private var running: [(number: Int, command: TestTemplate.Command, life: UInt64)] = []
  /// The driver that starts as soon as it may.
  private var chosen: TestTemplate.Command?
  private var nextStart: Int64 = 0
  private var draws: UInt64 = 0
  private var hasEndedAny: Bool = false

  /// Doubts a run that leaves out some of what the images have prepared.
  static func makeGroup(in cluster: Cluster) -> TestGroup {
    let doubt = { (reason: String) in cluster.verdicts.leaveUndecided(.testPasses, because: reason)
    }
    for node in cluster.nodes {
      guard let image = node.host.image else { continue }
      if image.names(in: "/usr/lib").contains("libvoidstar.so") {
        doubt("the image of \(node.id) has libvoidstar.so, which swallows its assertions")
      }
      if image.digest != cluster.nodes.last?.host.image?.digest,
        !TestTemplate.all(in: image).isEmpty
      {
        doubt("the test commands of \(node.id) do not run, since it is no client")
      }
    }
    return TestGroup(in: cluster, making: TemplateClient.init)
  }

  /// Fails the run if the node's image has no template.
  private init?(on node: HostedNode, in group: TestGroup) {
    let cluster: Cluster = group.cluster
    guard let templates = node.host.image.map(TestTemplate.all), !templates.isEmpty else {
      cluster.verdicts.fail(
        .starts, "has no test template", at: node, detail: "has no driver in \(TestTemplate.folder)"
      )
      return nil
    }
    self.node = node
    self.group = group
    deadline = TestDeadline(of: node, in: cluster)
    let draw: Draw = cluster.randomness.draw(.nodeChoice, 2 << 32 | UInt64(node.id.index))
    template =
      templates[Int(cluster.randomness.draw(.nodeChoice, 3 << 32).below(UInt64(templates.count)))]
    let one: TestTemplate.Command? = Self.one(
      of: template.commands(of: TestTemplate.Kind.drivers), by: draw)
    drivers =
      if let one, one.kind == .singleton { [one] } else {
        template.commands(of: [.parallel, .serial])
      }
    last = Self.one(of: template.commands(of: [.eventually, .finally]), by: draw.purpose(1))
    width = 2 + Int(draw.purpose(2).below(4))
    pause = 500_000_000 << draw.purpose(3).below(3)
  }

  var lack: String? {
    switch phase {
    case .awaitingSetup: "saw no setup_complete from any node"
    case .preparing: "did not finish \(running.first?.command.path ?? "its first command")"
    default: nil
    }
  }

  func judge(_ exit: ProgramExit) {
    cluster.verdicts.fail(
      cluster.isBooting ? .starts : .testPasses, "\(exit.end)", at: node, detail: "\(exit.end)",
      hints: ["a container with test templates must keep running"])
  }

  func follow(_ step: ProgramStep, at now: Int64) -> Int64? {
    guard node.state.isStarting, step.failure == nil, !isAskedForTraceback else { return nil }
    running.removeAll { $0.life != node.lives }
    for case (let number, .ended(let end)) in step.commandEvents {
      guard let place = running.firstIndex(where: { $0.number == number }) else { continue }
      judge(end, of: running.remove(at: place).command)
    }
    let before: (Phase, Int) = (phase, running.count)
    let wake: Int64? = advance(at: now)
    return before == (phase, running.count) ? wake : now
  }

  private func advance(at now: Int64) -> Int64? {
    let isDriving: Bool = running.contains { $0.command.kind != .anytime }
    switch phase {
    case .awaitingSetup:
      guard cluster.verdicts.hasSeenSetup else { return now + Self.poll }
      if node.id == cluster.options.cluster.clients.first {
        Self.one(of: template.commands(of: [.first]), by: draw()).map(start)
      }
      phase = .preparing
    case .preparing where running.isEmpty: phase = .driving
    case .driving:
      guard !cluster.isBooting else { return nil }
      let end: Int64 = cluster.programTime(cluster.options.heal) + Self.poll
      guard now >= end else { return min(drive(at: now), end) }
      phase = .draining
    case .draining where !isDriving || last?.kind == .eventually:
      for each in running where each.command.kind != .anytime {
        node.host.kill(command: each.number)
      }
      running.removeAll { $0.command.kind != .anytime }
      last.map(start)
      phase = .checking
    case .checking where running.isEmpty:
      if !hasEndedAny {
        cluster.verdicts.leaveUndecided(.testPasses, because: "no test command ran to its end")
      }
      node.stop(as: .finished)
      isDone = true
    default: break
    }
    return nil
  }

  private func drive(at now: Int64) -> Int64 {
    guard now >= nextStart else { return nextStart }
    let others: [TestTemplate.Kind] = running.map(\.command.kind).filter { $0 != .anytime }
    if others.count == running.count, draw().below(3) == 0 {
      Self.one(of: template.commands(of: [.anytime]), by: draw()).map(start)
    }
    chosen = chosen ?? Self.one(of: drivers, by: draw())
    // Starts in the same instant are the likeliest to race.
    nextStart = now + (draw().below(3) == 0 ? 1 : Int64(draw().below(pause)))
    guard let next = chosen,
      others.isEmpty
        || others.count < width && (others + [next.kind]).allSatisfy({ $0 == .parallel })
    else { return nextStart }
    chosen = nil
    drivers = next.kind == .singleton ? [] : drivers
    start(next)
    return nextStart
  }

  private func start(_ command: TestTemplate.Command) {
    do throws(ProgramFailure) {
      let number: Int = try node.host.execute(
        node.program.command(
          ofImage: ["\(TestTemplate.folder)/\(command.path)"], with: node.variables))
      running.append((number, command, node.lives))
    } catch {
      judge(error, of: command)
    }
  }

  private func judge(_ end: ProgramFailure, of command: TestTemplate.Command) {
    cluster.verdicts.count(.testPasses)
    hasEndedAny = hasEndedAny || command.kind != .first
    guard end != .exited(code: 0) else { return }
    cluster.verdicts.fail(
      command.kind == .first ? .starts : .testPasses, "failed the command \(command.path)",
      at: node,
      detail: "ran \(command.path), which \(end)", cause: end)
  }

  private func draw() -> Draw {
    draws += 1
    return cluster.randomness.draw(.nodeChoice, 2 << 32 | UInt64(node.id.index), draws)
  }

  private static func one(of commands: [TestTemplate.Command], by draw: Draw) -> TestTemplate
    .Command?
  {
    commands.isEmpty ? nil : commands[Int(draw.below(UInt64(commands.count)))]
  }
}
