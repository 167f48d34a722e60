import Checking
import PropertyCheckers

/// One entry of `orrery list`.
struct ListItem: Encodable {
  let name: String
  let summary: String
  /// More, for catalogues that have more to say.
  var details: [String] = []
  /// A tiny history that is rejected, one event a line.
  var failure: [String]?
  /// What a scenario can set and check, for a protocol that a pattern selected.
  var reference: ProtocolReference?
  /// The semantics and keys of a kind of fault.
  var fault: FaultReference?
}

extension ListItem {
  init(_ name: String, guide: Guide, options: [CheckerOption]) {
    self.name = name
    summary = guide.summary
    details = [
      "valid means: \(guide.guarantee)", "cost: \(guide.complexity)", "source: \(guide.source)",
    ]
    details += options.map { "option \($0.usage): \($0.meaning)" }
    failure = guide.failure.split(separator: "\n").map(String.init)
  }
}
