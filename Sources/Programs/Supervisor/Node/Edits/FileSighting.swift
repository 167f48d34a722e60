import OrreryLinux

/// What a run has found at a path of the user's machine, as one record in the log from which edits to the user's files
/// are detected.
struct FileSighting: Hashable {
  /// The environment variable with the path of the log in which runs record the user's files that they use.
  ///
  /// It is set only while Orrery watches those files for edits.
  static let logVariable: String = "ORRERY_SIGHTINGS_FILE"

  let path: String
  /// The type of the file that the run found at the path, as its `S_IFMT` bits; zero if nothing was there.
  let kind: Int
  /// The file's inode number, size and ctime as text, if the run reads the file; empty if it only looks the path up.
  let version: String

  /// The bytes that represent this observation in the log: `KIND VERSION PATH`, and a terminating zero byte.
  var record: [UInt8] {
    Array("\(kind) \(version) ".utf8)
      + FileName.bytes(of: path).map(UInt8.init(truncatingIfNeeded:))
  }
}

extension FileSighting {
  /// Parses a log record of the form `KIND VERSION PATH`, given without its terminating zero byte; nil if it is
  /// malformed.
  init?(record: ArraySlice<UInt8>) {
    let fields: [String] = record.split(
      separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false
    ).map { FileName.text(of: $0) }
    guard fields.count == 3, let kind = Int(fields[0]) else { return nil }
    self.init(path: fields[2], kind: kind, version: fields[1])
  }
}
