import ProtocolKit

/// Known bugs of replicated ledgers, as switches.
struct LedgerDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// A client that recovers a ledger fences bookies when it asks how far that is, and not when it reads.
  ///
  /// apache/bookkeeper issue 2614, found with a model in TLA+.
  static let unfencedRead = LedgerDefects(rawValue: 1 << 0)

  /// An author confirms entries that are with new bookies before the metadata name these.
  ///
  /// apache/bookkeeper issue 1591.
  static let deferredChange = LedgerDefects(rawValue: 1 << 1)

  /// A bookie that has lost its disk says of what it had kept that it never was.
  ///
  /// apache/bookkeeper issue 2612; proposal BP-44.
  static let trustedAmnesia = LedgerDefects(rawValue: 1 << 2)

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: LedgerDefects)] = [
    ("bk-recovery-read-unfenced", .unfencedRead),
    ("bk-deferred-ensemble-change", .deferredChange),
    ("bk-amnesia-negative", .trustedAmnesia),
  ]

  /// The rules that would end a run at the first step of a bug, before its harm shows.
  static let waivers: [DefectWaiver<LedgerDefects>] = [
    DefectWaiver(.unfencedRead, waives: [LedgerRule.stages]),
    DefectWaiver(.deferredChange, waives: [LedgerRule.versions]),
    DefectWaiver(.trustedAmnesia, waives: [LedgerRule.answers]),
  ]
}
