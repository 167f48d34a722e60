import Determinism
import OrreryBase
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor
import Text

/// What faults have done, or are about to do, to the processes of one node.
///
/// All of it happens in the node's own steps, so a paused node sees it when it resumes.
final class ProcessFaults {
  /// A graceful stop whose program is not gone yet.
  fileprivate struct Shutdown {
    /// The grace periods of the stops whose signals are still to be sent, with their indices in the plan.
    var unsent: [(grace: Int64, entry: Int?)] = []
    /// When the first signal was sent, and when the program is killed.
    var span: (start: Int64, deadline: Int64)?
    /// The command line of the main process at that time.
    var main: String = ""
  }

  /// A fault that has begun and not ended.
  struct Order {
    let fault: HostFault
    /// Its index in the plan.
    let entry: Int
    var hasStruck: Bool = false
    var command: NodeCommand?
  }

  /// A kill or a command, which may be why the main process ends soon after.
  private struct Cause {
    /// Long enough for a supervisor that looks at its children every ten seconds.
    static let reach: Int64 = 15_000_000_000

    /// What happened, as a noun.
    let words: String
    let time: Int64
    /// Until when it explains an exit.
    var expiry: Int64

    init(_ words: String, at time: Int64) {
      self.words = words
      self.time = time
      expiry = time + Self.reach
    }

    /// A program cannot react while its node is paused.
    mutating func renew(at now: Int64, ifValidAt pause: Int64) {
      if pause <= expiry { expiry = now + Self.reach }
    }
  }

  /// What may account for an exit, besides a graceful stop.
  enum Excuse {
    case nothing
    /// A kill or a command shortly before.
    case recentFault
    /// A command shortly before, or a kill at any time in the life of the program.
    case anyKill
  }

  /// What changes whenever a fault ends a process of the node, or its program ends by itself.
  struct Standing: Equatable {
    let lives: UInt64
    let hasProgram: Bool
    let blows: Int
    let endOfStop: Int64
    /// Whether a program has been told to stop, and may end its processes at any time.
    let isEnding: Bool
  }

  /// A node whose step comes later than this was paused.
  private static let longestDelay: Int64 = 100_000_000
  private static let lateStart: String = "starts again, now that its program is gone"

  /// When the program of the last graceful stop was gone.
  private(set) var lastShutdown: Int64 = 0
  private(set) var orders: [Order] = []
  private unowned let node: HostedNode
  private var shutdown: Shutdown?
  /// The last of each while its program runs.
  private var lastKill: Cause?
  private var lastCommand: Cause?
  private var lostProcess: (words: String, life: UInt64)?
  /// How many kills there have been, and steps of commands, which may kill too.
  private var blows: Int = 0
  /// When the node was to run next, while there is a cause.
  private var expectedStep: Int64?

  init(of node: HostedNode) {
    self.node = node
  }

  var isStopping: Bool { shutdown != nil }
  /// When the last graceful stop was over, or will be at the latest.
  var endOfStop: Int64 { max(shutdown?.span?.deadline ?? lastShutdown, node.rollout.end) }
  /// The last kill since the program started, as a noun; it is known after the program's end too.
  var killInLastLife: String? { lostProcess?.life == node.lives ? lostProcess?.words : nil }

  var standing: Standing {
    Standing(
      lives: node.lives, hasProgram: node.hasProgram, blows: blows, endOfStop: endOfStop,
      isEnding: isStopping || node.rollout.end != node.rollout.lastEnd)
  }

  private var isAtRest: Bool {
    shutdown == nil && orders.isEmpty && node.commands.all.isEmpty && lastKill == nil
      && lastCommand == nil
  }

  /// `entry` is nil for a stop that is no fault, and so counts as no evidence.
  func stopGracefully(within grace: Int64, entry: Int?) {
    shutdown = shutdown ?? Shutdown()
    shutdown?.unsent.append((node.program.grace?.count ?? grace, entry))
    node.state = .stopped
  }

  /// A program cannot use its grace period while its processes are paused.
  func extendGrace(by span: Int64) {
    guard let (start, deadline) = shutdown?.span else { return }
    shutdown?.span = (start + span, deadline + span)
  }

  /// The grace period and the index in the plan of a deployment that waits, which thereby has struck.
  func takeDeployment() -> (grace: Int64, entry: Int)? {
    for (place, order) in orders.enumerated() where !order.hasStruck {
      guard case .deploy(let grace) = order.fault else { continue }
      orders[place].hasStruck = true
      return (grace, order.entry)
    }
    return nil
  }

  func begin(_ fault: HostFault, entry: Int, command: NodeCommand? = nil) {
    orders.append(Order(fault: fault, entry: entry, command: command))
  }

  /// False if the fault had not begun.
  func end(entry: Int) -> Bool {
    guard let place = orders.firstIndex(where: { $0.entry == entry }) else { return false }
    let order: Order = orders.remove(at: place)
    order.command.map(node.commands.withdraw)
    if case .killProcess(let text, _) = order.fault, !order.hasStruck {
      let wanted: String = text.map { " with \"\($0)\" in its command line" } ?? ""
      node.tell(miss: "had no process\(wanted) to kill")
    }
    if case .deploy = order.fault, !order.hasStruck {
      node.tell(miss: "had no ready server to deploy anew")
    }
    return true
  }

  /// Notes a command that ran in this step, as a possible cause of an exit.
  func noteRunningCommand(at now: Int64) {
    guard let running = node.commands.all.last(where: { $0.isRunning && $0.action == nil }) else {
      return
    }
    blows += 1
    lastCommand = Cause("the command \(running.name)", at: now)
  }

  /// Sends the signals that are due before a step.
  func sendSignals(at now: Int64) {
    if let expected = expectedStep, now - expected > Self.longestDelay {
      lastKill?.renew(at: now, ifValidAt: expected)
      lastCommand?.renew(at: now, ifValidAt: expected)
    }
    guard var shutdown else { return }
    for (grace, entry) in shutdown.unsent {
      if shutdown.span == nil { shutdown.main = node.host.processes.first?.commandLine ?? "" }
      shutdown.span = (
        shutdown.span?.start ?? now, min(shutdown.span?.deadline ?? .max, now + grace)
      )
      node.client?.faultWillStrike()
      node.host.send(node.stopSignal)
      let words: String = "gets \(node.stopSignal.rawValue)"
      if let entry {
        node.tell(words, counting: .gracefulStops, of: entry)
      } else {
        node.tell(words)
      }
    }
    shutdown.unsent = []
    self.shutdown = shutdown
    guard let (start, deadline) = shutdown.span, deadline <= now else { return }
    let grace: String = Self.words(for: deadline - start)
    node.tell("is killed after the grace period of \(grace)")
    if endShutdown(at: now) { node.tell(Self.lateStart) }
  }

  /// Kills processes and starts commands after a step; returns when the next is due, given the node's own wish.
  func strike(at now: Int64, wake: Int64?) -> Int64? {
    guard !isAtRest else { return wake }
    // One thing at a time, since a kill may have hit the main process.
    let hasStruck: Bool =
      killProcess(at: now) || node.commands.killOverdue(at: now) || node.commands.start(at: now)
    var times: [Int64?] = [shutdown?.span?.deadline, lastKill?.expiry, lastCommand?.expiry]
    times += node.commands.all.map { $0.deadline }
    let own: Int64? = hasStruck ? now : times.compactMap(\.self).filter { $0 > now }.min()
    expectedStep = [own, wake].compactMap(\.self).min()
    return expectedStep
  }

  private func killProcess(at now: Int64) -> Bool {
    for (place, order) in orders.enumerated() where !order.hasStruck {
      guard case .killProcess(let text, let pick) = order.fault,
        let victim = node.host.processes.victim(matching: text, pick: pick)
      else { continue }
      node.client?.faultWillStrike()
      node.host.kill(victim)
      blows += 1
      let name: String =
        "\(victim.isMain ? "main " : "")process \(victim.identifier) "
        + "(\(victim.commandLine.clipped(to: 60)))"
      node.tell("loses its \(name) to SIGKILL", counting: .processesKilled, of: order.entry)
      orders[place].hasStruck = true
      node.reassessment.disturb()
      lastKill = Cause("the kill of its \(name)", at: now)
      lostProcess = lastKill.map { ($0.words, node.lives) }
      return true
    }
    return false
  }

  /// Deals with the end of a program if a fault accounts for it; false if the program has to answer for it.
  func account(for exit: ProgramExit) -> Bool {
    let end: ProgramFailure = exit.end
    let now: Int64 = exit.time
    if let shutdown {
      node.tell(ending: shutdown.words(for: end, hasSurvivors: exit.step.hasSurvivors, at: now))
      if endShutdown(at: now) { node.tell(ending: Self.lateStart) }
      return true
    }
    let excuse: Excuse = node.client?.excuse(for: end) ?? .recentFault
    guard excuse != .nothing else { return false }
    let kill: Cause? = lastKill.flatMap { excuse == .anyKill || now <= $0.expiry ? $0 : nil }
    let command: Cause? = lastCommand.flatMap { end.isOrderly && now <= $0.expiry ? $0 : nil }
    guard let cause = kill ?? command else { return false }
    if !end.isOrderly, !node.isClient {
      node.leaveUnjudged("failed soon after a process-kill, which can hide a crash of its own")
    }
    node.tell(ending: "\(end) after \(cause.words), and will start again")
    node.commands.finishRunning(as: kill == nil ? .stoppedProgram : .cutOff)
    node.stop(as: .due(at: now + ProgramExit.restartDelay))
    return true
  }

  /// Kills what is left; true if the fault has ended already, so that the node starts now.
  private func endShutdown(at now: Int64) -> Bool {
    let isDue: Bool = node.state != .stopped
    node.stop(as: isDue ? .due(at: now) : .stopped)
    lastShutdown = now
    return isDue
  }

  /// Called when the node's program is gone.
  func forgetProgram() {
    node.pause.lift()
    node.commands.finishRunning(as: .cutOff)
    shutdown = nil
    lastKill = nil
    lastCommand = nil
    expectedStep = nil
  }

  /// A clause for a finding about an exit that came too late to be excused, or was of the wrong kind.
  func hints(at now: Int64) -> [String] {
    [lastKill, lastCommand].compactMap(\.self).map {
      "that was \(Self.words(for: now - $0.time)) after \($0.words)"
    }
  }

  /// A span as people read it, such as `1.2 s` or `35 ms`.
  static func words(for span: Int64) -> String {
    let (milliseconds, tenths): (Int64, Int64) = (span / 1_000_000, span / 100_000_000)
    guard tenths >= 10 else { return milliseconds == 0 ? "less than 1 ms" : "\(milliseconds) ms" }
    return "\(tenths / 10)\(tenths % 10 == 0 ? "" : ".\(tenths % 10)") s"
  }
}

extension ProcessFaults.Shutdown {
  private static let shells: [String] = ["sh", "bash", "dash", "ash", "ksh", "zsh"]

  /// How its program has ended, as the rest of a sentence about the node.
  fileprivate func words(for end: ProgramFailure, hasSurvivors: Bool, at now: Int64) -> String {
    let delay: String = ProcessFaults.words(for: now - (span?.start ?? now))
    let rest: String = hasSurvivors ? ", and its other processes are killed" : ""
    guard case .killed(let signal) = end else {
      let ending: String =
        if case .exited(let code) = end { "exits with code \(code)" } else { end.description }
      return "\(ending) after \(delay)\(rest)"
    }
    let name: String =
      StopSignal.allCases.first { $0.number == signal }?.rawValue ?? "signal \(signal)"
    let program: String = main.prefix { $0 != " " }.fileName
    let advice: String =
      hasSurvivors && Self.shells.contains(String(program))
      ? ": its main process is a shell, which passes no signal on; start the server with exec" : ""
    return "dies of \(name) after \(delay)\(rest)\(advice)"
  }
}
