import OrreryBase
import Text

extension StrictValue {
  /// The name of a scenario, which becomes part of log lines, file names and golden runs.
  func scenarioName() throws(ScenarioError) -> String {
    let name = try string()
    let refused: [Unicode.GeneralCategory] = [.control, .lineSeparator, .paragraphSeparator]
    let culprit = name.unicodeScalars.first {
      refused.contains($0.properties.generalCategory) || $0.properties.isBidiControl
    }
    guard let culprit else { return name }
    let digits = String(culprit.value, width: 4, radix: 16, uppercase: true)
    throw failure(
      "\(label) must not contain the control character U+\(digits)",
      hint: "a name is one line of text, such as \"raft/swarm\"")
  }
}
