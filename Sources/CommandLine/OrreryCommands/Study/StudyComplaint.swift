/// Why a command of a study cannot be carried out; nothing has changed then.
struct StudyComplaint: Error {
  let message: String
  /// What would help.
  let hint: String?

  init(_ message: String, hint: String? = nil) {
    (self.message, self.hint) = (message, hint)
  }

  /// The complaint on one line.
  var text: String { message + (hint.map { "; \($0)" } ?? "") }
}
