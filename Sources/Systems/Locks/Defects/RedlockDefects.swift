import ProtocolKit

/// Known mistakes in implementations of Redlock, as switches; all off gives it as published.
struct RedlockDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Creates a set of defects.
  init(rawValue: UInt32) {
    self.rawValue = rawValue
  }

  /// A store that forgot its keys answers at once after a restart.
  ///
  /// Kleppmann 2016; the published algorithm asks for a delayed restart or for a sync of every key.
  static let restartWithoutDelay = RedlockDefects(rawValue: 1 << 0)

  /// The client believes in the whole time to live, however long it took to get a majority.
  static let ignoresElapsed = RedlockDefects(rawValue: 1 << 1)

  /// A key is deleted without comparing its value, which gives somebody else's lock away.
  static let deletesAny = RedlockDefects(rawValue: 1 << 2)

  /// Half of the stores count as a majority.
  static let halfIsEnough = RedlockDefects(rawValue: 1 << 3)

  /// Every defect with the name that scenarios use, in the order of introduction.
  static let catalogue: [(slug: String, defect: RedlockDefects)] = [
    ("redlock-restart-no-delay", .restartWithoutDelay),
    ("redlock-ignores-elapsed", .ignoresElapsed),
    ("redlock-deletes-any", .deletesAny),
    ("redlock-half-is-enough", .halfIsEnough),
  ]

  /// The rules that would end a run at the first step of a bug, before its harm shows.
  static let waivers: [DefectWaiver<RedlockDefects>] = [
    DefectWaiver(.restartWithoutDelay, waives: [RedlockRule.restartDelay]),
    DefectWaiver(.ignoresElapsed, waives: [AttemptRule.validity]),
    DefectWaiver(.deletesAny, waives: [RedlockRule.contents, RedlockRule.response]),
    DefectWaiver(.halfIsEnough, waives: [AttemptRule.majority]),
  ]
}
