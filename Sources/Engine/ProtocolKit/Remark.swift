/// A sentence about a whole run of external programs, which follows its first finding or explains why it is undecided.
package struct Remark: Codable, Hashable, Sendable {
  package let text: String
  /// If the remark says that the verdict may be Orrery's fault, that statement without the advice that follows it.
  package let doubt: String?

  /// Creates a remark that casts no doubt on the verdict.
  package init(_ text: String) {
    self.text = text
    doubt = nil
  }

  /// Creates a remark that casts doubt on the verdict, and ends with advice.
  package init(doubt: String, advice: String) {
    text = doubt + advice
    self.doubt = doubt
  }
}
