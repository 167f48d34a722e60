import OrreryPlatform

/// Why a cluster cannot be copied or restored; no program is to blame, and the run is made from the start.
struct SnapshotObstacle: Error, Codable {
  /// The obstacle in words, as a clause such as "a process is a zombie".
  let reason: String

  init(_ reason: String) {
    self.reason = reason
  }

  init(_ step: String, code: Int32) {
    reason = "\(step) failed (\(String(cString: strerror(code))))"
  }

  static func unless(_ condition: Bool, _ reason: @autoclosure () -> String) throws(Self) {
    guard condition else { throw Self(reason()) }
  }

  /// Unwraps an operation's result; if it is nil, throws an error with the operation's name (`step`) and the current
  /// errno.
  static func need<Value>(_ value: Value?, _ step: String) throws(Self) -> Value {
    guard let value else { throw Self(step, code: errno) }
    return value
  }
}

/// The bytes of files and shared memory that the snapshots of one run may still keep.
struct SnapshotBudget {
  private static let mebibytes: Int = 768

  private var left: Int = mebibytes << 20

  mutating func spend(_ bytes: Int) throws(SnapshotObstacle) {
    left -= bytes
    try SnapshotObstacle.unless(left >= 0, "files and shared memory exceed \(Self.mebibytes) MiB")
  }
}
