import Simulation

/// The combinations that need several servers.
///
/// Most make consecutive majorities overlap in as few servers as possible, so that what one of those has
/// forgotten is lost to clients.
extension Combination {
  static let ofReplication: [Combination] = [
    deposedLeader, unsyncedQuorum, unsyncedLeader, quorumFlip, laggingFollower, shortTerms,
    forgottenVote, majorityRestart, partialPartition, memberChange, unannouncedCommit, slowFollower,
    unsyncedFollower, failingQuorum, stuckLeader,
  ]

  /// Clients still reach the old leader, and so hear it contradict its successor.
  private static let deposedLeader: Combination = Combination(
    name: "deposed-leader", weights: (8, 0), needs: []
  ) { dice in
    let blow: Blow = dice.pick(.isolate, .isolate, .delay, .mute, .deafen, .pause, .pause, .stall)
    let failover: [Step] = [
      .hold(blow, .leader), .wait(.writes(1), .followers, .failover),
      .wait(.time, .all, dice.pick(.brief, .brief, .brief, .lease)),
    ]
    let onset: [Step] = dice.once(in: 2, .wait(.diskSteps(1), .leader, .brief))
    guard blow == .pause else {
      return onset + failover + dice.once(in: 4, .flash(dice.restart, .leader))
    }
    // A leader that resumes while it is cut off cannot learn of its successor before it answers.
    return onset + dice.pick([.hold(.delay, .leader)], [.hold(.delay, .leader)], []) + failover
      + [.resume, .wait(.time, .all, .brief)]
  }

  /// Its timers go on firing, and what they decide takes effect under its successor.
  private static let stuckLeader: Combination = Combination(
    name: "stuck-leader", weights: (4, 0), needs: [.stall]
  ) { _ in
    [
      .hold(.stall, .leader), .wait(.time, .all, .longLease), .end(.leader),
      .wait(.time, .all, .brief),
    ]
  }

  /// While the disks of a bare majority's followers are stalled, a correct leader acknowledges nothing.
  private static let unsyncedQuorum: Combination = Combination(
    name: "unsynced-quorum", weights: (7, 0), needs: [.stall, .powerLoss, .isolate]
  ) { dice in
    [
      .hold(.isolate, .rest), .wait(.anyWrite, .all, .brief), .hold(.stall, .quorum),
      .wait(.writes(1), .all, .brief),
      .hold(dice.pick(.isolate, .powerLoss), .leader), .flash(.powerLoss, .quorum),
      .end(.followers), .wait(.writes(1), .followers, .failover),
    ]
  }

  /// The same with disks that fail, whose errors a follower must not take for success.
  private static let failingQuorum: Combination = Combination(
    name: "failing-quorum", weights: (3, 0), needs: [.fault(.syncError), .powerLoss, .isolate],
    isDiskError: true
  ) { _ in
    [
      .hold(.isolate, .rest), .hold(.fault(.syncError), .quorum), .wait(.writes(1), .all, .brief),
      .hold(.isolate, .leader), .flash(.powerLoss, .quorum), .end(.followers),
      .wait(.writes(1), .followers, .failover),
    ]
  }

  /// The leader stays, and remembers what the follower has acknowledged.
  private static let unsyncedFollower: Combination = Combination(
    name: "unsynced-follower", weights: (5, 0), needs: [.stall, .powerLoss]
  ) { dice in
    [.hold(.stall, .rest), .wait(dice.fewWrites, .all, .brief), .flash(.powerLoss, .rest)]
  }

  private static let unsyncedLeader: Combination = Combination(
    name: "unsynced-leader", weights: (3, 0), needs: [.stall, .powerLoss, .isolate]
  ) { _ in
    [
      .hold(.isolate, .rest), .hold(.stall, .leader), .wait(.writes(1), .all, .brief),
      .hold(.isolate, .quorum), .flash(.powerLoss, .leader), .end(.leader), .end(.rest),
      .wait(.writes(1), .all, .failover),
    ]
  }

  /// The servers that missed the last writes may stand for election, and must lose it.
  private static let quorumFlip: Combination = Combination(
    name: "quorum-flip", weights: (5, 0), needs: [.isolate]
  ) { dice in
    let narrow: [Step] = [
      .hold(.isolate, .rest), .wait(dice.fewWrites, .all, .brief), .hold(.isolate, .leader),
    ]
    return narrow + dice.once(in: 2, .flash(dice.restart, .quorum))
      + [.end(.rest), .wait(dice.fewWrites, .followers, .failover)]
  }

  /// A follower that has missed enough needs a snapshot, and is interrupted while it catches up.
  private static let laggingFollower: Combination = Combination(
    name: "lagging-follower", weights: (4, 0), needs: []
  ) { dice in
    let lag: [Step] = [
      .hold(dice.pick(.isolate, .kill, .powerLoss), .rest),
      .wait(.writes(dice.pick(4, 12, 24)), .all, .long),
    ]
    let interruption: [Step] = dice.pick(
      [.flash(dice.restart, .rest)], [.flash(dice.restart, .rest)], [.wait(.ready, .rest, .long)],
      [.hold(.isolate, .leader), .wait(.writes(1), .followers, .failover)])
    let cue: Cue = dice.pick(.diskSteps(dice.pick(2, 4, 8, 16)), .rareEvents(dice.pick(1, 3, 6)))
    return lag + dice.once(in: 3, .hold(.action, .leader), .wait(.writes(4), .all, .brief))
      + [.end(.rest), .wait(cue, .rest, .long)] + interruption
  }

  /// The leader hears its followers acknowledge a write, but they never hear that it is committed.
  private static let unannouncedCommit: Combination = Combination(
    name: "unannounced-commit", weights: (3, 0), needs: [.isolate]
  ) { dice in
    let failover: [Step] = [
      .wait(.diskSteps(dice.pick(1, 2, 3)), .followers, .brief), .hold(.mute, .leader),
      .wait(.election, .followers, .failover),
    ]
    return failover + dice.once(in: 2, .hold(.stall, dice.pick(.quorum, .rest)))
      + [.wait(.writes(1), .followers, .brief)]
  }

  /// A follower serves reads, and may lose its leader, while writes wait for its disk or its links.
  private static let slowFollower: Combination = Combination(
    name: "slow-follower", weights: (3, 0), needs: []
  ) { dice in
    [.hold(dice.pick(.stall, .stall, .delay, .pause), .rest), .wait(.writes(4), .all, .brief)]
      + dice.once(in: 2, .flash(dice.restart, .leader), .wait(.time, .all, .brief))
  }

  /// Each leader is cut off before it has replicated much, and the one before it returns.
  private static let shortTerms: Combination = Combination(
    name: "short-terms", weights: (8, 0), needs: [.isolate]
  ) { dice in
    let terms: [Step] = (0..<dice.pick(1, 2, 3)).flatMap { _ -> [Step] in
      let cue: Cue = dice.pick(.diskSteps(dice.pick(1, 2, 4)), .anyWrite, .anyWrite)
      let reign: [Step] = dice.pick([], [.wait(cue, .all, .brief)], [.wait(cue, .all, .brief)])
      return [.wait(.election, .followers, .failover), .promote]
        + reign + [.hold(.isolate, .leader), .end(.followers)]
    }
    // A leader that still receives forwarded writes gets a long uncommitted tail.
    let tail: [Step] = [.hold(.mute, .leader), .wait(.time, .all, .moment)]
    return dice.pick(tail, tail, []) + [.hold(.isolate, .leader)] + terms
      + [.wait(.writes(1), .followers, .failover)]
  }

  /// The voters of an election restart, and then meet servers that have slept through it.
  private static let forgottenVote: Combination = Combination(
    name: "forgotten-vote", weights: (5, 0), needs: [.pause, .isolate]
  ) { dice in
    [
      .hold(.isolate, .rest), .hold(.pause, .rest), .flash(dice.restart, .leader),
      .wait(.election, .all, .failover), .hold(.isolate, .actor), .hold(dice.restart, .voters),
      // The sleepers get a head start, so that they campaign before the voters do.
      .end(.rest), .wait(.time, .all, .moment), .end(.voters),
      .wait(dice.fewWrites, .all, .failover),
    ]
  }

  private static let majorityRestart: Combination = Combination(
    name: "majority-restart", weights: (2, 0), needs: []
  ) { dice in
    [.wait(dice.pick(.writes(1), .unsynced), .all, .brief)]
      + dice.once(in: 2, .hold(.isolate, .leader))
      + [.flash(dice.restart, .followers), .wait(.writes(1), .all, .long)]
  }

  private static let partialPartition: Combination = Combination(
    name: "partial-partition", weights: (2, 0), needs: [.isolate]
  ) { dice in
    [
      .hold(.cutFromLeader, .rest), .wait(.election, .followers, dice.pick(.brief, .long)),
      .wait(dice.fewWrites, .all, .brief),
    ]
  }

  /// Changes of membership overlap with each other, and with a failover to servers that have missed them.
  private static let memberChange: Combination = Combination(
    name: "member-change", weights: (6, 0), needs: [.memberChange]
  ) { dice in
    let change: [Step] =
      dice.once(in: 2, .hold(dice.pick(.isolate, .delay), .rest)) + [.hold(.memberChange, .leader)]
    return change + dice.once(in: 2, .hold(.memberChange, .leader))
      + [.wait(dice.pick(.rareEvents(dice.pick(1, 4)), .time), .all, .brief)]
      + dice.once(in: 3, .flash(dice.restart, .one))
      + dice.once(
        in: 2, .hold(.isolate, .leader), .end(.rest), .wait(.writes(1), .followers, .long))
  }
}
