import Text

/// How test runners report a test that has passed; the names are those of `FailedTest`.
enum PassedTest {
  /// Nil for any other line.
  static func name(in line: String) -> String? {
    if let rest = line.following("PASSED "), rest.has("::") {
      return rest.after("scenario/") ?? rest
    }
    if let rest = line.after("--- PASS: ") { return rest.before(" (") ?? rest }
    if line.hasSuffix(" ... ok"), let name = line.before(" ... ok") {
      return name.following("test ") ?? (name.hasSuffix(")") ? name : nil)
    }
    if let rest = line.following("[       OK ] ") { return rest.before(" (") ?? rest }
    guard let rest = line.following("ok "), rest.first?.isNumber == true, !rest.has(" # ") else {
      return nil
    }
    let name: Substring = rest.drop { $0.isNumber || $0 == " " || $0 == "-" }
    return name.isEmpty ? nil : String(name)
  }
}
