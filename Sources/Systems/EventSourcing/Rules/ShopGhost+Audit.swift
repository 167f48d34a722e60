import Determinism
import ProtocolKit
import Replication

/// Tampering, and what audits make of it.
extension ShopGhost {
  mutating func announceTampering(_ rows: [DatabaseRow]) {
    for row in rows { announced[row.key, default: []].append(row.values) }
  }

  /// Records a change of a stored event if it is the tamperer's.
  mutating func takeTampering(_ change: RowChange, of key: EventKey) -> Bool {
    guard announced[change.key]?.contains(change.values) == true else { return false }
    let differs = change.values != event(key)?.words
    edits[key, default: []].append((change.position, differs))
    return true
  }

  private func isTampered(_ key: EventKey, at position: UInt64) -> Bool {
    edits[key]?.last { $0.position <= position }?.differs ?? false
  }

  mutating func judge(_ verdict: AuditVerdict, of auditor: NodeID) throws(InvariantViolation) {
    let tamperers = Sentence("", about: layout.tamperers.map(\.subject))
    for version in verdict.versions {
      let key = EventKey(stream: verdict.stream, version: version)
      if verdict.suspects.contains(version) {
        flagged[key] = true
        let next = EventKey(stream: verdict.stream, version: version + 1)
        try require(
          .auditVerdict, that: [key, next].contains { isTampered($0, at: verdict.position) },
          otherwise: "an audit raises a false alarm",
          detail: "\(auditor) flags \(key.stored), which is intact like its successor")
      } else {
        try require(
          .auditVerdict, that: !isTampered(key, at: verdict.position),
          otherwise: "an audit passes a tampered record",
          detail: "the audit of \(auditor) passed \(key.stored), which has been tampered with"
            + tamperers)
      }
    }
    let audited = streams[verdict.stream].audited
    guard due != nil, verdict.versions.lowerBound <= audited + 1 else { return }
    streams[verdict.stream].audited = max(audited, verdict.versions.upperBound)
  }

  mutating func judgeAuditEnd(due: StreamVersions) throws(InvariantViolation) {
    let audited = StreamVersions(values: streams.map(\.audited))
    let unseen = edits.map(\.key).first {
      flagged[$0] == nil && due.contains($0) && !audited.contains($0) && isTampered($0, at: .max)
    }
    let missing = unseen ?? firstMissing(in: audited, upTo: due)
    try require(
      .auditCoverage, that: missing == nil, otherwise: "a record is not audited again",
      detail: missing.map {
        "no audit after the heal has covered \($0.stored)"
          + (unseen == nil ? "" : ", which was tampered with and never flagged")
      } ?? "")
  }
}
