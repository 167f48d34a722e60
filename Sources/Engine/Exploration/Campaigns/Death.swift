/// How the process of a run died: of which signal, and where, as far as the Swift runtime could tell.
package struct Death: Hashable, Sendable {
  /// The signal; a Swift trap arrives as 4 or 5, a run without end as 24, one that
  /// needs too much memory as 25.
  package let signal: Int32
  /// What went wrong in the runtime's words, such as `Fatal error: Index out of range`.
  package let message: String?
  /// The innermost function that does not belong to the system's libraries.
  package let function: String?
  /// Its file and line.
  package let place: String?

  /// Creates the death of a process of which at least the signal is known.
  package init(
    signal: Int32, message: String? = nil, function: String? = nil, place: String? = nil
  ) {
    self.signal = signal
    self.message = message
    self.function = function
    self.place = place
  }

  /// Whether the process was ended for the time or the memory that its run took.
  var isExhaustion: Bool { signal == 24 || signal == 25 }

  /// What all deaths of one cause have in common, whatever the run: no addresses, no lines.
  var kind: String {
    if signal == 24 { return "a run did not end in time" }
    if signal == 25 { return "a run needed too much memory" }
    guard let function else { return "the process died of signal \(signal)" }
    return "\(message ?? "the process died of signal \(signal)") in \(function)"
  }

  /// The place, and what usually lies behind the signal.
  var detail: String {
    let cause =
      switch signal {
      case 4, 5: "a Swift trap, such as an overflow or a failed precondition"
      case 9: "killed from outside, or for lack of memory"
      case 11: "access to memory that is not there, such as a stack that overflowed"
      case 24: "the run did not end in time"
      case 25: "the run needed more memory than it may have"
      default: "see signal(7)"
      }
    return place.map { "at \($0): \(cause)" } ?? cause
  }
}

extension Finding {
  /// Whether the run was ended from outside, for the time or the memory that it took.
  public var isExhaustion: Bool { [24, 25].contains { Death(signal: $0).kind == kind } }
}
