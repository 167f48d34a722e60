import OrreryLinux

/// What a run has found at a path of the user's machine; it is a record in the log that `WorkspaceEdits` reads.
struct FileSighting: Hashable {
  /// The environment variable with the path of that log, which is set only during a campaign.
  static let logVariable: String = "ORRERY_SIGHTINGS_FILE"

  let path: String
  /// The `S_IFMT` bits of what is there; zero if nothing is.
  let kind: Int
  /// The text of the file's `FileVersion` if the run reads the file; empty if it only looks the path up.
  let version: String

  /// The fields with spaces between them, and a zero byte at the end.
  var record: [UInt8] {
    Array("\(kind) \(version) ".utf8)
      + FileName.bytes(of: path).map(UInt8.init(truncatingIfNeeded:))
  }
}

extension FileSighting {
  /// Parses a record without its zero byte.
  init?(record: ArraySlice<UInt8>) {
    let fields: [String] = record.split(
      separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false
    ).map { FileName.text(of: $0) }
    guard fields.count == 3, let kind = Int(fields[0]) else { return nil }
    self.init(path: fields[2], kind: kind, version: fields[1])
  }
}
