import Determinism
import Simulation

/// A few faults in an order that is known to break storage engines or replication protocols.
struct Combination: Sendable {
  /// Servers by their part in the last election and the last writes; `Cast` says who they are.
  enum Part: Sendable {
    case leader
    /// The followers that make a bare majority with the leader, and those that it does not need.
    case quorum, rest
    case followers, all
    /// One server, the same throughout the combination.
    case one
    /// The server at which the last wait ended.
    case actor
    /// The leader or a member of the quorum, unless it is the actor.
    case voters
  }

  enum Blow: Sendable, Equatable {
    /// A fault of each node; a power loss may tear a write.
    case fault(FaultKind)
    /// Separates the nodes from the other servers: by a partition, in one direction only, or by a clog.
    case isolate, mute, deafen, delay
    /// Separates them from the leader only, or from the clients only.
    case cutFromLeader, cutFromClients
    /// An operator action on one of the nodes, and one that adds or removes a member.
    case action, memberChange

    static let kill: Blow = .fault(.crash)
    static let powerLoss: Blow = .fault(.powerLoss)
    static let stall: Blow = .fault(.stalledDisk)
    static let pause: Blow = .fault(.pause)
  }

  enum Cue: Sendable, Equatable {
    /// So many fresh writes are acknowledged through the servers.
    case writes(Int)
    /// The next acknowledgement, even of a write that was under way.
    case anyWrite
    /// A disk has unsynced data, or has changed at all; rare states are preferred.
    case unsynced, diskChange
    /// So many changes or syncs.
    case diskSteps(Int)
    /// So many rare log lines or disk states.
    case rareEvents(Int)
    case diskError, election
    /// All of the servers are ready.
    case ready
    /// Nothing but the limit.
    case time
  }

  /// How long a wait may take; the combination goes on either way.
  enum Limit: Sendable {
    /// As long as a few writes take, and about a third of that.
    case brief, moment
    /// As long as a failover takes; `failover` also learns from how long this one did.
    case long, failover
    /// Up to a third of the chaos phase, to outlast sessions and leases.
    case lease
    /// At least a quarter of it, to outlast a failover and then a lease.
    case longLease
    /// Long enough for clients to give up on a server that lost power.
    case service
  }

  enum Step: Sendable {
    /// Begins a fault that lasts until `end`, or until the combination is over.
    case hold(Blow, Part)
    /// A fault of some milliseconds, too short for a failure detector.
    case flash(Blow, Part)
    case end(Part)
    /// Ends the pauses, and nothing else.
    case resume
    case wait(Cue, Part, Limit)
    /// Casts the parts anew, with the actor as the leader.
    case promote
    /// Kills the servers whose recovery takes much longer than the boot did, as an operator would.
    case killStuck
  }

  let name: String
  /// Its weight among several servers, and on a single one.
  let weights: (cluster: UInt64, single: UInt64)
  /// What the scenario must allow.
  let needs: [Blow]
  /// A server may stop serving after a disk error, so such a combination always gets to its closing restart.
  var isDiskError: Bool = false
  let steps: @Sendable (Dice) -> [Step]
}

/// The choices of one combination.
final class Dice {
  private let draw: Draw
  private var count: UInt64 = 0

  init(_ draw: Draw) {
    self.draw = draw
  }

  func next() -> Draw {
    count += 1
    return draw.purpose(count)
  }

  func pick<Option>(_ options: Option...) -> Option {
    options[Int(next().below(UInt64(options.count)))]
  }

  /// The steps in one of so many cases, and otherwise none.
  func once(in cases: UInt64, _ steps: Combination.Step...) -> [Combination.Step] {
    next().below(cases) == 0 ? steps : []
  }

  var restart: Combination.Blow { pick(.powerLoss, .powerLoss, .kill) }
  var fewWrites: Combination.Cue { .writes(pick(1, 1, 2, 3)) }
}
