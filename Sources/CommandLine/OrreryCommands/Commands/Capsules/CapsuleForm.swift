import Scenarios
import Terminal

/// What a run that was made small can be written down as.
enum CapsuleForm: String, CaseIterable {
  /// The run, for `replay`.
  case capsule
  /// A scenario in which campaigns find the violation.
  case scenario
  /// A test for a package with systems of its own.
  case swiftTest = "swift-test"

  func text(of result: CapsuleMaker.Result) -> String {
    switch self {
    case .capsule: result.draft.text(with: result.capsule)
    case .scenario: result.draft.text(expecting: result.capsule.property)
    case .swiftTest: Self.test(result.draft.text(with: result.capsule), of: result.capsule)
    }
  }

  private static func test(_ text: String, of capsule: Capsule) -> String {
    // Between grave accents a name may have any letters, but no marks that mean something there.
    let name = "\(capsule.property): \(capsule.kind)".filter { !"`\\\n".contains($0) }
    // A delimiter that the text does not contain, so that nothing in it ends the literal or is interpolated.
    var hashes = "#"
    while text.utf8.contains(Array(hashes.utf8)) { hashes += "#" }
    let lines = text.split(separator: "\n").map { "      \($0)" }.joined(separator: "\n")
    return """
      import SystemKit
      import Testing

      @testable import \(Program.name.replacing("-", with: "_"))

      /// Made by `orrery shrink` of \(PrintableText(capsule.origin)).
      ///
      /// `systems` is the list that the program hands to `OrreryMain.run`. In `Package.swift`:
      /// `.testTarget(name: "Regressions", dependencies: ["\(Program.name)"])`.
      @Test func `\(name)`() throws {
        let finding = try systems.finding(
          inCapsule: \(hashes)\"""
      \(lines)
            \"""\(hashes))
        #expect(finding == nil)
      }

      """
  }
}
