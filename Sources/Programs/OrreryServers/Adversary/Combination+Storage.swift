import Simulation

/// The combinations that test a storage engine, and so also suit a single server. README.md gives their sources.
extension Combination {
  static let ofStorage: [Combination] = [
    crashPoint, lossAfterWrite, crashInRecovery, syncError, fullDisk, shutdown, interruptedAction,
    brokenConnection, lateRequest, mixed,
  ]

  /// How many disk steps of a recovery pass before the second restart.
  ///
  /// Small counts prevail, since a short recovery is over after a large one.
  private static let stepsIntoRecovery: [Int] = [1, 2, 3, 4, 6, 9]
  /// How many disk steps of a shutdown pass before the power loss.
  ///
  /// The counts double, since the length of a shutdown is unknown.
  private static let stepsIntoShutdown: [Int] = [1, 2, 4, 8]
  /// How many rare events of an operator action pass before the restart, so that the restart meets each of its early
  /// stages.
  private static let eventsIntoAction: [Int] = [1, 2, 3, 5, 8]
  /// How many writes may follow an operator action before the restart; they go to the files that the action has
  /// replaced.
  private static let writesAfterAction: [Int] = [1, 3, 8]
  /// How many rare events may precede a power loss after a write, so that the write may be the first after some
  /// maintenance.
  private static let eventsBeforeLoss: [Int] = [1, 4, 8]
  /// How many rare events may precede a disk error, so that the error may hit maintenance and not an ordinary write.
  private static let eventsBeforeDiskError: [Int] = [1, 2, 4]
  /// Enough writes for a late request to be chosen, retried and overtaken.
  private static let writesBesideLateRequest: Int = 24
  /// How many faults the combination `mixed` has.
  ///
  /// More would seldom be needed for a bug, and would keep the cluster from serving.
  private static let mixedFaultCounts: [Int] = [2, 3, 4]

  /// Restarts one server or all at a chosen disk state, to expose writes in a wrong order or a torn log.
  private static let crashPoint: Combination = Combination(
    name: "crash-point", weights: (5, 12), needs: []
  ) { dice in
    let template: FaultTemplate = dice.pick(.powerLoss, dice.restart)
    return [
      .wait(template == .kill ? .diskChange : .unsynced, .all, .long),
      .flash(template, dice.pick(.trigger, .trigger, .all)),
    ]
  }

  /// Cuts the power of all servers right after an acknowledgement, to expose a missing fsync.
  ///
  /// An optional disk stall keeps a sync that runs in the background from catching up.
  private static let lossAfterWrite: Combination = Combination(
    name: "power-loss-after-write", weights: (4, 4), needs: [.powerLoss]
  ) { dice in
    dice.once(in: 3, .wait(.rareEvents(dice.pick(from: eventsBeforeLoss)), .all, .long))
      + dice.once(in: 2, .hold(.stall, .all))
      + [.wait(dice.pick(.anyWrite, dice.fewWrites), .all, .brief), .flash(.powerLoss, .all)]
  }

  /// Restarts a server, and again during its recovery, to expose a recovery that is not idempotent.
  private static let crashInRecovery: Combination = Combination(
    name: "crash-in-recovery", weights: (2, 4), needs: []
  ) { dice in
    [
      .wait(.unsynced, .all, .long), .flash(dice.restart, .trigger),
      .wait(.diskSteps(dice.pick(from: stepsIntoRecovery)), .trigger, .long),
      .flash(dice.restart, .trigger),
    ]
  }

  /// Fails a server's syncs and then cuts its power, to expose an ignored error.
  ///
  /// The power loss comes before the program restarts, since a restarted program would find the dropped pages in the
  /// page cache.
  private static let syncError: Combination = Combination(
    name: "fsync-error", weights: (2, 3), needs: [.fault(.syncError), .powerLoss], isDiskError: true
  ) { dice in diskError(.syncError, then: .powerLoss, by: dice) }

  /// Fills a server's disk and then restarts the server, to expose an ignored error.
  private static let fullDisk: Combination = Combination(
    name: "full-disk", weights: (1, 3), needs: [.fault(.fullDisk), .powerLoss], isDiskError: true
  ) { dice in diskError(.fullDisk, then: dice.restart, by: dice) }

  /// The steps that inject a disk error, let clients write on, and restart the server.
  ///
  /// A server that ignores the error acknowledges a write during it, or appends behind the damage after it.
  private static func diskError(_ kind: FaultKind, then restart: FaultTemplate, by dice: Dice)
    -> [Step]
  {
    let begin: [Step] = [
      .wait(
        dice.pick(.diskChange, .rareEvents(dice.pick(from: eventsBeforeDiskError))), .all, .long),
      .hold(.fault(kind), .trigger), .wait(.diskError, .trigger, .long),
    ]
    let passing: [Step] = [.end(.trigger), .wait(dice.fewWrites, .trigger, .brief)]
    return begin + dice.pick([.wait(.anyWrite, .trigger, .brief)], passing)
      + [.flash(restart, .trigger)]
  }

  /// Stops a server gracefully and may cut its power meanwhile, to expose a wrong marker of a clean shutdown.
  private static let shutdown: Combination = Combination(
    name: "shutdown", weights: (1, 2), needs: [.fault(.gracefulStop)]
  ) { dice in
    [.flash(.fault(.gracefulStop), .one)]
      + dice.once(
        in: 2, .wait(.diskSteps(dice.pick(from: stepsIntoShutdown)), .one, .brief),
        .flash(.powerLoss, .one))
  }

  /// Restarts a server during or after an operator action, to expose an unsafe compaction.
  private static let interruptedAction: Combination = Combination(
    name: "interrupted-action", weights: (4, 6), needs: [.action]
  ) { dice in
    let action: [Step] = [
      .hold(.action, .one), .wait(.rareEvents(dice.pick(from: eventsIntoAction)), .one, .brief),
    ]
    return action
      + dice.once(in: 2, .wait(.writes(dice.pick(from: writesAfterAction)), .all, .brief))
      + [.flash(dice.restart, .one)]
  }

  /// Resets a server's connections during a write and then delays the server, to expose unsafe retries.
  private static let brokenConnection: Combination = Combination(
    name: "broken-connection", weights: (1, 1), needs: [.fault(.connectionReset)]
  ) { dice in
    [
      .wait(.diskSteps(1), .one, .brief), .hold(.fault(.connectionReset), .one),
      .hold(dice.pick(.cutFromClients, .pause, .stall), .one),
      .wait(.time, .all, dice.pick(.brief, .brief, .lease)),
    ]
  }

  /// Lets writes overtake a request, to expose missing idempotence and fencing.
  private static let lateRequest: Combination = Combination(
    name: "late-request", weights: (2, 2), needs: [.fault(.lateRequest)]
  ) { dice in
    [
      .hold(.fault(.lateRequest), dice.pick(.leader, .all)),
      .wait(.writes(writesBesideLateRequest), .all, .long),
    ]
  }

  /// Injects two to four faults without a pattern, for the bugs that no published analysis has described.
  private static let mixed: Combination = Combination(
    name: "mixed", weights: (4, 1), needs: []
  ) { dice in
    (0..<dice.pick(from: mixedFaultCounts)).flatMap { _ -> [Step] in
      let target: Target = dice.pick(.leader, .leader, .quorum, .rest, .trigger)
      let lasting: FaultTemplate = dice.pick(
        .isolate, .mute, .deafen, .delay, .pause, .stall, .action)
      let cue: Cue = dice.pick(dice.fewWrites, .unsynced, .rareEvents(2), .election)
      let fault: Step = dice.pick(
        .hold(lasting, target), .hold(lasting, target), .flash(dice.restart, target))
      return [fault, .wait(cue, .all, .brief)] + dice.once(in: 2, .end(.all))
    }
  }
}
