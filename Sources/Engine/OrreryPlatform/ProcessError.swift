/// A refusal of the operating system to do something with a process or a pipe.
package struct ProcessError: Error, CustomStringConvertible {
  package let action: String
  package let code: Int32

  package init(_ action: String, code: Int32) {
    self.action = action
    self.code = code
  }

  package var description: String { "\(action): \(SystemMessage.text(of: code))" }
}

/// The operating system's words for its error codes.
package enum SystemMessage {
  package static func text(of code: Int32) -> String {
    strerror(code).map { String(cString: $0) } ?? "error \(code)"
  }

  /// The words for the error code behind an error of Foundation's; any other describes itself.
  package static func text(of error: any Error) -> String {
    let cause = ((error as? CocoaError)?.underlying ?? error) as? POSIXError
    return cause.map { text(of: $0.code.rawValue) } ?? "\(error)"
  }
}
