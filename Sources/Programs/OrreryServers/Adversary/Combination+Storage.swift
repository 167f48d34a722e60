import Simulation

/// The combinations that a single server can have too; docs/reference/adversarial.md gives their sources.
extension Combination {
  static let ofStorage: [Combination] = [
    crashPoint, lossAfterWrite, crashInRecovery, syncError, fullDisk, shutdown, interruptedAction,
    brokenConnection, mixed,
  ]

  private static let crashPoint: Combination = Combination(
    name: "crash-point", weights: (5, 12), needs: []
  ) { dice in
    let blow: Blow = dice.pick(.powerLoss, dice.restart)
    return [
      .wait(blow == .kill ? .diskChange : .unsynced, .all, .long),
      .flash(blow, dice.pick(.actor, .actor, .all)),
    ]
  }

  /// The stall keeps a sync that runs in the background from catching up.
  private static let lossAfterWrite: Combination = Combination(
    name: "power-loss-after-write", weights: (4, 4), needs: [.powerLoss]
  ) { dice in
    dice.once(in: 3, .wait(.rareEvents(dice.pick(1, 4, 8)), .all, .long))
      + dice.once(in: 2, .hold(.stall, .all))
      + [.wait(dice.pick(.anyWrite, dice.fewWrites), .all, .brief), .flash(.powerLoss, .all)]
  }

  private static let crashInRecovery: Combination = Combination(
    name: "crash-in-recovery", weights: (2, 4), needs: []
  ) { dice in
    [
      .wait(.unsynced, .all, .long), .flash(dice.restart, .actor),
      .wait(.diskSteps(dice.pick(1, 2, 3, 4, 6, 9)), .actor, .long), .flash(dice.restart, .actor),
    ]
  }

  /// The power loss comes before the program restarts, which would find dropped pages in the page cache.
  private static let syncError: Combination = Combination(
    name: "fsync-error", weights: (2, 3), needs: [.fault(.syncError), .powerLoss], isDiskError: true
  ) { dice in diskError(.syncError, then: .powerLoss, by: dice) }

  private static let fullDisk: Combination = Combination(
    name: "full-disk", weights: (1, 3), needs: [.fault(.fullDisk), .powerLoss], isDiskError: true
  ) { dice in diskError(.fullDisk, then: dice.restart, by: dice) }

  /// A server that ignores the error acknowledges a write during it, or appends behind the damage after it.
  private static func diskError(_ kind: FaultKind, then restart: Blow, by dice: Dice) -> [Step] {
    let begin: [Step] = [
      .wait(dice.pick(.diskChange, .rareEvents(dice.pick(1, 2, 4))), .all, .long),
      .hold(.fault(kind), .actor), .wait(.diskError, .actor, .long),
    ]
    let passing: [Step] = [.end(.actor), .wait(dice.fewWrites, .actor, .brief)]
    return begin + dice.pick([.wait(.anyWrite, .actor, .brief)], passing)
      + [.flash(restart, .actor)]
  }

  private static let shutdown: Combination = Combination(
    name: "shutdown", weights: (1, 2), needs: [.fault(.gracefulStop)]
  ) { dice in
    [.flash(.fault(.gracefulStop), .one)]
      + dice.once(
        in: 2, .wait(.diskSteps(dice.pick(1, 2, 4, 8)), .one, .brief), .flash(.powerLoss, .one))
  }

  private static let interruptedAction: Combination = Combination(
    name: "interrupted-action", weights: (4, 6), needs: [.action]
  ) { dice in
    let action: [Step] = [
      .hold(.action, .one), .wait(.rareEvents(dice.pick(1, 2, 3, 5, 8)), .one, .brief),
    ]
    return action + dice.once(in: 2, .wait(.writes(dice.pick(1, 3, 8)), .all, .brief))
      + [.flash(dice.restart, .one)]
  }

  private static let brokenConnection: Combination = Combination(
    name: "broken-connection", weights: (1, 1), needs: [.fault(.connectionReset)]
  ) { dice in
    [
      .wait(.diskSteps(1), .one, .brief), .hold(.fault(.connectionReset), .one),
      .hold(dice.pick(.cutFromClients, .pause, .stall), .one),
      .wait(.time, .all, dice.pick(.brief, .brief, .lease)),
    ]
  }

  /// Two to four faults without a pattern, for the bugs that no analysis has described.
  private static let mixed: Combination = Combination(
    name: "mixed", weights: (4, 1), needs: []
  ) { dice in
    (0..<dice.pick(2, 3, 4)).flatMap { _ -> [Step] in
      let part: Part = dice.pick(.leader, .leader, .quorum, .rest, .actor)
      let lasting: Blow = dice.pick(.isolate, .mute, .deafen, .delay, .pause, .stall, .action)
      let cue: Cue = dice.pick(dice.fewWrites, .unsynced, .rareEvents(2), .election)
      let fault: Step = dice.pick(
        .hold(lasting, part), .hold(lasting, part), .flash(dice.restart, part))
      return [fault, .wait(cue, .all, .brief)] + dice.once(in: 2, .end(.all))
    }
  }
}
