import Exploration
import ProtocolKit
import Terminal

/// The command that repeats a run of `orrery test`; a campaign's header keeps it, so that `merge` can print it too.
///
/// It names no file of Orrery's, so it also works in another checkout, and it builds the tests anew.
struct TestReplayCommand: Codable {
  /// The options of `orrery test` that decide a run, each followed by its value; a flag comes last.
  private(set) var options: [String]
  /// The user's test command as it is typed into a shell, with each secret spelled as its variable.
  private let command: String

  init(options: [String], command: [String]) {
    self.options = options
    self.command = command.map(CommandSecrets.current.typed).joined(separator: " ")
  }

  /// The command for a seed; `test` names the failed test whose story it is to tell.
  func text(seed: UInt64, test: String? = nil) -> String {
    let choice: [String] = test.map { Self.words(for: .test, $0) } ?? []
    return text(adding: ["--replay", SeedText.format(seed)] + choice)
  }

  /// The command with further options of `orrery test`.
  func text(adding more: [String]) -> String {
    CommandText.line(["test"] + options + more + ["--"], permissions: []) + " " + command
  }

  /// The command that shows a finding: with only what its cause needs, if that is known.
  ///
  /// Otherwise it repeats the example, and names its test unless that is the run's first finding.
  func text(for group: CampaignResult.Group) -> String {
    if let cause = group.cause {
      var reduced: TestReplayCommand = self
      // The cause's options take the place of the user's.
      reduced.options = stride(from: 0, to: options.count, by: 2)
        .filter { !cause.replayOptions.contains(options[$0]) }.flatMap { options[$0...].prefix(2) }
      return reduced.text(adding: ["--replay", SeedText.format(cause.seed)] + cause.replayOptions)
    }
    let finding: Finding = group.example
    let test: FailedTest? = finding.isFurther == true ? finding.subject?.test : nil
    return text(seed: finding.seed, test: test?.furtherTests == nil ? test?.fullName : nil)
  }

  /// An option with a value, which may begin with a dash.
  static func words(for option: OptionName<String>, _ value: String) -> [String] {
    value.hasPrefix("-") ? ["--\(option.text)=\(value)"] : ["--\(option.text)", value]
  }
}
