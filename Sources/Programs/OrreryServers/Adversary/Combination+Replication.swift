import Simulation

/// The combinations that need several servers.
///
/// Most make consecutive majorities overlap in as few servers as possible, so that what one of those has
/// forgotten is lost to clients.
extension Combination {
  static let ofReplication: [Combination] = [
    deposedLeader, unsyncedQuorum, unsyncedLeader, quorumFlip, laggingFollower, shortTerms,
    forgottenVote, majorityRestart, partialPartition, memberChange, unannouncedCommit, slowFollower,
    unsyncedFollower, failingQuorum, stuckLeader, linkFaults, lateGrant,
  ]

  /// How many writes a lagging follower misses.
  ///
  /// The larger counts may pass a low threshold for snapshots, and the smallest lets it catch up from the log.
  private static let missedWrites: [Int] = [4, 12, 24]
  /// How many disk steps of a follower's catching up pass before it is interrupted.
  ///
  /// The counts double, since the length of a transfer is unknown.
  private static let stepsIntoCatchUp: [Int] = [2, 4, 8, 16]
  /// How many rare events of a follower's catching up pass before it is interrupted, so that several stages of a
  /// snapshot transfer are met.
  private static let eventsIntoCatchUp: [Int] = [1, 3, 6]
  /// How many disk steps the followers take before their leader is muted; storing one write takes about that many.
  private static let stepsBeforeMute: [Int] = [1, 2, 3]
  /// How many leaders in a row are cut off.
  ///
  /// Each costs a failover, so more would leave little time for other combinations.
  private static let termCounts: [Int] = [1, 2, 3]
  /// How many disk steps a new leader's term may last; so few let its entries reach only some of the servers.
  private static let stepsOfShortTerm: [Int] = [1, 2, 4]
  /// How many rare events of a membership change pass before the next fault, which so meets the change early or late.
  private static let eventsIntoMemberChange: [Int] = [1, 4]
  /// How many random faults follow each other; about ten cover several elections.
  private static let strikeCounts: [Int] = [6, 10, 14]

  /// Injects a dense series of overlapping faults, many of them on one link and in one direction.
  ///
  /// Votes and replies of earlier terms then arrive in the middle of later ones.
  private static let linkFaults: Combination = Combination(
    name: "link-faults", weights: (16, 0), needs: [.delay]
  ) { dice in
    (0..<dice.pick(from: strikeCounts)).flatMap { _ -> [Step] in
      [.strike, .wait(.time, .all, .timeout)]
    }
      + [.wait(.time, .all, .timeout)]
  }

  /// Cuts off, pauses or stalls the leader beyond a failover.
  ///
  /// Clients still reach it, and so may hear it contradict its successor.
  private static let deposedLeader: Combination = Combination(
    name: "deposed-leader", weights: (8, 0), needs: []
  ) { dice in
    let template: FaultTemplate = dice.pick(
      .isolate, .isolate, .delay, .mute, .deafen, .pause, .pause, .stall)
    let failover: [Step] = [
      .hold(template, .leader), .wait(.writes(1), .followers, .failover),
      .wait(.time, .all, dice.pick(.brief, .brief, .brief, .lease)),
    ]
    let onset: [Step] = dice.once(in: 2, .wait(.diskSteps(1), .leader, .brief))
    guard template == .pause else {
      return onset + failover + dice.once(in: 4, .flash(dice.restart, .leader))
    }
    // A leader that resumes while it is cut off cannot learn of its successor before it answers.
    return onset + dice.pick([.hold(.delay, .leader)], [.hold(.delay, .leader)], []) + failover
      + [.resume, .wait(.time, .all, .brief)]
  }

  /// Holds back what is sent to the leader until after a failover, and then heals only that direction.
  ///
  /// The leader reads old grants and acknowledgements, and nothing that it sends brings it news of its successor.
  private static let lateGrant: Combination = Combination(
    name: "late-grant", weights: (4, 0), needs: [.delay]
  ) { dice in
    [.hold(.delayInput, .leader), .wait(.time, .all, .timeout), .hold(.mute, .leader)]
      + dice.pick([.hold(.cutFromLeader, .followers)], [.hold(.cutFromLeader, .followers)], [])
      + [.wait(.writes(1), .followers, .failover), .release, .wait(.time, .all, .timeout)]
  }

  /// Stalls the leader's disk for longer than a lease.
  ///
  /// The leader's timers go on firing, and what they decide may take effect under its successor.
  private static let stuckLeader: Combination = Combination(
    name: "stuck-leader", weights: (4, 0), needs: [.stall]
  ) { _ in
    [
      .hold(.stall, .leader), .wait(.time, .all, .longLease), .end(.leader),
      .wait(.time, .all, .brief),
    ]
  }

  /// Stalls the disks of the followers that the leader needs, and then cuts their power.
  ///
  /// A correct leader acknowledges nothing during the stall, so nothing is lost.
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

  /// Fails the syncs of the followers that the leader needs, and then cuts their power.
  ///
  /// A follower must not take a failed sync for a success.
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

  /// Stalls a follower's disk during writes, and then cuts its power.
  ///
  /// The leader stays, and relies on what that follower has acknowledged.
  private static let unsyncedFollower: Combination = Combination(
    name: "unsynced-follower", weights: (5, 0), needs: [.stall, .powerLoss]
  ) { dice in
    [.hold(.stall, .rest), .wait(dice.fewWrites, .all, .brief), .flash(.powerLoss, .rest)]
  }

  /// Stalls the leader's disk during a write and cuts its power, and then lets it form a majority with the followers
  /// that missed the write.
  private static let unsyncedLeader: Combination = Combination(
    name: "unsynced-leader", weights: (3, 0), needs: [.stall, .powerLoss, .isolate]
  ) { _ in
    [
      .hold(.isolate, .rest), .hold(.stall, .leader), .wait(.writes(1), .all, .brief),
      .hold(.isolate, .quorum), .flash(.powerLoss, .leader), .end(.leader), .end(.rest),
      .wait(.writes(1), .all, .failover),
    ]
  }

  /// Lets some followers miss writes, and brings them back as the leader is cut off.
  ///
  /// They may stand for election, and must lose it.
  private static let quorumFlip: Combination = Combination(
    name: "quorum-flip", weights: (5, 0), needs: [.isolate]
  ) { dice in
    let narrow: [Step] = [
      .hold(.isolate, .rest), .wait(dice.fewWrites, .all, .brief), .hold(.isolate, .leader),
    ]
    return narrow + dice.once(in: 2, .flash(dice.restart, .quorum))
      + [.end(.rest), .wait(dice.fewWrites, .followers, .failover)]
  }

  /// Lets a follower miss so many writes that it may need a snapshot, and interrupts it while it catches up.
  private static let laggingFollower: Combination = Combination(
    name: "lagging-follower", weights: (4, 0), needs: []
  ) { dice in
    let lag: [Step] = [
      .hold(dice.pick(.isolate, .kill, .powerLoss), .rest),
      .wait(.writes(dice.pick(from: missedWrites)), .all, .long),
    ]
    let interruption: [Step] = dice.pick(
      [.flash(dice.restart, .rest)], [.flash(dice.restart, .rest)], [.wait(.ready, .rest, .long)],
      [.hold(.isolate, .leader), .wait(.writes(1), .followers, .failover)])
    let cue: Cue = dice.pick(
      .diskSteps(dice.pick(from: stepsIntoCatchUp)), .rareEvents(dice.pick(from: eventsIntoCatchUp))
    )
    return lag + dice.once(in: 3, .hold(.action, .leader), .wait(.writes(4), .all, .brief))
      + [.end(.rest), .wait(cue, .rest, .long)] + interruption
  }

  /// Mutes the leader as its followers store a write.
  ///
  /// It hears their acknowledgements, but they never hear that the write is committed.
  private static let unannouncedCommit: Combination = Combination(
    name: "unannounced-commit", weights: (3, 0), needs: [.isolate]
  ) { dice in
    let failover: [Step] = [
      .wait(.diskSteps(dice.pick(from: stepsBeforeMute)), .followers, .brief),
      .hold(.mute, .leader),
      .wait(.election, .followers, .failover),
    ]
    return failover + dice.once(in: 2, .hold(.stall, dice.pick(.quorum, .rest)))
      + [.wait(.writes(1), .followers, .brief)]
  }

  /// Slows a follower's disk or links during writes.
  ///
  /// The follower serves reads meanwhile, and may lose its leader.
  private static let slowFollower: Combination = Combination(
    name: "slow-follower", weights: (3, 0), needs: []
  ) { dice in
    [.hold(dice.pick(.stall, .stall, .delay, .pause), .rest), .wait(.writes(4), .all, .brief)]
      + dice.once(in: 2, .flash(dice.restart, .leader), .wait(.time, .all, .brief))
  }

  /// Cuts each new leader off before it has replicated much, and brings the previous leader back.
  private static let shortTerms: Combination = Combination(
    name: "short-terms", weights: (8, 0), needs: [.isolate]
  ) { dice in
    let terms: [Step] = (0..<dice.pick(from: termCounts)).flatMap { _ -> [Step] in
      let cue: Cue = dice.pick(.diskSteps(dice.pick(from: stepsOfShortTerm)), .anyWrite, .anyWrite)
      let reign: [Step] = dice.pick([], [.wait(cue, .all, .brief)], [.wait(cue, .all, .brief)])
      return [.wait(.election, .followers, .failover), .promote]
        + reign + [.hold(.isolate, .leader), .end(.followers)]
    }
    // A leader that still receives forwarded writes gets a long uncommitted tail.
    let tail: [Step] = [.hold(.mute, .leader), .wait(.time, .all, .veryBrief)]
    return dice.pick(tail, tail, []) + [.hold(.isolate, .leader)] + terms
      + [.wait(.writes(1), .followers, .failover)]
  }

  /// Restarts the voters of an election, which then meet servers that were paused through it.
  ///
  /// A vote that was not durable can be cast twice.
  private static let forgottenVote: Combination = Combination(
    name: "forgotten-vote", weights: (5, 0), needs: [.pause, .isolate]
  ) { dice in
    [
      .hold(.isolate, .rest), .hold(.pause, .rest), .flash(dice.restart, .leader),
      .wait(.election, .all, .failover), .hold(.isolate, .trigger), .hold(dice.restart, .voters),
      // The sleepers get a head start, so that they campaign before the voters do.
      .end(.rest), .wait(.time, .all, .veryBrief), .end(.voters),
      .wait(dice.fewWrites, .all, .failover),
    ]
  }

  /// Restarts all followers at once, to expose state that only their memory holds.
  private static let majorityRestart: Combination = Combination(
    name: "majority-restart", weights: (2, 0), needs: []
  ) { dice in
    [.wait(dice.pick(.writes(1), .unsynced), .all, .brief)]
      + dice.once(in: 2, .hold(.isolate, .leader))
      + [.flash(dice.restart, .followers), .wait(.writes(1), .all, .long)]
  }

  /// Cuts some followers off from the leader only, so that two leaders may share a follower.
  private static let partialPartition: Combination = Combination(
    name: "partial-partition", weights: (2, 0), needs: [.isolate]
  ) { dice in
    [
      .hold(.cutFromLeader, .rest), .wait(.election, .followers, dice.pick(.brief, .long)),
      .wait(dice.fewWrites, .all, .brief),
    ]
  }

  /// Overlaps changes of membership with each other, and with a failover to servers that have missed them.
  private static let memberChange: Combination = Combination(
    name: "member-change", weights: (6, 0), needs: [.memberChange]
  ) { dice in
    let change: [Step] =
      dice.once(in: 2, .hold(dice.pick(.isolate, .delay), .rest)) + [.hold(.memberChange, .leader)]
    return change + dice.once(in: 2, .hold(.memberChange, .leader))
      + [
        .wait(dice.pick(.rareEvents(dice.pick(from: eventsIntoMemberChange)), .time), .all, .brief)
      ]
      + dice.once(in: 3, .flash(dice.restart, .one))
      + dice.once(
        in: 2, .hold(.isolate, .leader), .end(.rest), .wait(.writes(1), .followers, .long))
  }
}
