import Simulation

/// A few faults in an order that is known to break storage engines or replication protocols.
///
/// A combination draws its variants anew each time it is played. Optional steps are mostly taken one time in two or
/// three, so that both the plain pattern and the harder one are tried often.
struct Combination: Sendable {
  /// The servers that a step applies to, named by their role in replication; `TargetAssignment` says which they are.
  enum Target: Sendable {
    case leader
    /// The followers that make a bare majority with the leader.
    case quorum
    /// The followers that the leader does not need for a majority.
    case rest
    case followers, all
    /// One server, which stays the same throughout the combination.
    case one
    /// The server whose event ended the last wait.
    case trigger
    /// The leader and its quorum, without the server whose event ended the last wait.
    case voters
  }

  /// A fault without its victims and times, which `CombinationFaultBuilder` supplies.
  enum FaultTemplate: Sendable, Equatable {
    /// A fault of this kind at each target; a power loss may also tear a write.
    case fault(FaultKind)
    /// A partition between the targets and the other servers.
    case isolate
    /// A one-way partition that drops what the targets send to the other servers.
    case mute
    /// A one-way partition that drops what the other servers send to the targets.
    case deafen
    /// A clog, which holds back the traffic between the targets and the other servers.
    case delay
    /// A one-way clog, which holds back what the targets send to the other servers.
    case delayOutput
    /// A one-way clog, which holds back what the other servers send to the targets.
    case delayInput
    /// A partition between the targets and the leader only.
    case cutFromLeader
    /// A partition or a clog between the targets and the clients only.
    case cutFromClients
    /// An operator action, such as a compaction, on one of the targets.
    case action
    /// An operator action that adds or removes a member.
    case memberChange

    static let kill: FaultTemplate = .fault(.crash)
    static let powerLoss: FaultTemplate = .fault(.powerLoss)
    static let stall: FaultTemplate = .fault(.stalledDisk)
    static let pause: FaultTemplate = .fault(.pause)

    var isRestart: Bool {
      if case .fault(let kind) = self { kind.has(.endsProcesses) } else { false }
    }
  }

  /// The event that a step waits for at its target servers.
  enum Cue: Sendable, Equatable {
    /// This many writes are acknowledged that were sent after the last fault began or ended.
    case writes(Int)
    /// A write is acknowledged, even one that was sent before the last fault.
    case anyWrite
    /// A disk has unsynced data; rare disk states are preferred.
    case unsynced
    /// A disk changes or syncs; rare disk states are preferred.
    case diskChange
    /// The disks change or sync this many times.
    case diskSteps(Int)
    /// This many rare log lines or rare disk states occur.
    case rareEvents(Int)
    case diskError, election
    /// All of the servers are ready.
    case ready
    /// No event ends the wait, so it lasts until its limit.
    case time
  }

  /// How long a step waits at most; the combination goes on even if the cue never comes.
  ///
  /// `WaitLimits` has the durations.
  enum Limit: Sendable {
    /// About as long as a few writes take.
    case brief
    /// About a third of `brief`.
    case veryBrief
    /// Up to half of the limit for a failover.
    case long
    /// Long enough for a failover; how long this wait takes adjusts the limit for later ones.
    case failover
    /// About as long as an election timeout, as earlier failovers suggest.
    case timeout
    /// Up to a third of the chaos phase, to outlast sessions and leases.
    case lease
    /// At least a quarter of the chaos phase, to outlast a failover and then a lease.
    case longLease
    /// Long enough for clients to give up on a server that lost power.
    case service
  }

  /// One instruction of a combination.
  enum Step: Sendable {
    /// Begins a fault that lasts until an `end` step, or until the combination is over.
    case hold(FaultTemplate, Target)
    /// Injects a fault of a few milliseconds, which is too short for a failure detector to notice.
    case flash(FaultTemplate, Target)
    /// Ends the held faults whose servers all belong to the target.
    case end(Target)
    /// Ends the held pauses, and leaves the other held faults in place.
    case resume
    /// Ends the held clogs, so that what they have held back arrives while the other held faults last.
    case release
    case wait(Cue, Target, Limit)
    /// Treats the server whose event ended the last wait as the new leader.
    case promote
    /// Kills the servers whose recovery takes much longer than the boot did, as an operator would.
    case killStuck
    /// Injects a random `Strike`, which ends by itself.
    case strike

    /// The servers whose programs this step makes start again; nil if it restarts none.
    var restarted: Target? {
      switch self {
      case .hold(let template, let target), .flash(let template, let target):
        template.isRestart ? target : nil
      default: nil
      }
    }
  }

  let name: String
  /// How often the combination is chosen relative to the others, with several servers and with a single one.
  ///
  /// A weight of zero rules it out. A higher weight finds the bugs of its pattern sooner, and those of all others
  /// later.
  let weights: (cluster: UInt64, single: UInt64)
  /// The faults that the scenario must allow, or else the combination is never chosen.
  let needs: [FaultTemplate]
  /// Whether the combination injects a disk error.
  ///
  /// A server may stop serving after one, so such a combination always runs to its closing restart.
  var isDiskError: Bool = false
  /// Draws the steps for one play of the combination.
  let steps: @Sendable (Dice) -> [Step]
}
