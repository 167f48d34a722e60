import Reporting
import Synchronization

/// A JSON record that under `--runner` also has `text`: what a terminal would show in its place.
struct RunnerRecord<Record: Encodable>: Encodable {
  private enum CodingKeys: CodingKey { case text }

  private let record: Record
  private let text: String?

  /// `write` gets a context that prints for people, into the text.
  init(_ record: Record, in context: CommandContext, write: (CommandContext) -> Void) {
    self.record = record
    text = context.options.runner == nil ? nil : context.capturing(write)
  }

  func encode(to encoder: any Encoder) throws {
    try record.encode(to: encoder)
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encodeIfPresent(text, forKey: .text)
  }
}

extension CommandContext {
  /// The command by which the test runner replays a seed; nil without `--runner`.
  func runnerReplay(of seed: UInt64) -> String? {
    options.runner.map { "\($0) \(RunReport.seedText(seed))" }
  }
}

/// The lines that a context has printed in place of writing them to stdout.
final class CapturedLines: Sendable {
  let lines: Mutex<[String]> = Mutex([])
}
