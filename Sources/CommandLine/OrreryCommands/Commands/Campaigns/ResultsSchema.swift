import Terminal
import OrreryPlatform

/// The version of what campaigns store, which the key `schema` of a record states.
enum ResultsSchema {
  static let current = "orrery/1"

  /// A record of any version, as far as it says which.
  private struct Versioned: Decodable {
    let schema: String
  }

  /// Refuses a record of another version of Orrery, whatever its other keys are.
  static func refuseUnknown(in record: Data, at path: String, line: Int) throws(CommandFailure) {
    // Most records have no schema, and are too long to be decoded for nothing.
    guard record.contains(text: #""schema""#),
      let schema = try? JSONDecoder().decode(Versioned.self, from: record).schema,
      schema != current
    else { return }
    throw CommandFailure(
      badInput: "\(path):\(line):1: error: this file has format version \(schema), "
        + "but this program reads version \(current)\n  read it with a newer Orrery\n")
  }
}
