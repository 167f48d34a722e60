import Terminal

/// What a check worker tells its supervisor once it has printed the result for a history.
struct CheckReply: Equatable {
  /// Added to the exit code on the wire; no exit code is as large.
  private static let lastFlag: Int32 = 256

  /// What `orrery check` would exit with for this history alone.
  let code: ExitCode
  /// Whether the worker takes no further history.
  let isLast: Bool

  /// The reply on the wire: one decimal number.
  var line: String { String(code.rawValue + (isLast ? Self.lastFlag : 0)) }
}

extension CheckReply {
  /// Parses a line; nil if it is no reply.
  init?(_ line: String) {
    guard let number = Int32(line), let code = ExitCode(rawValue: number & ~Self.lastFlag) else {
      return nil
    }
    self.init(code: code, isLast: number & Self.lastFlag != 0)
  }
}
