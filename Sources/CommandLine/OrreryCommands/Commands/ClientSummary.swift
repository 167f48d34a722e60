import Determinism
import Exploration
import ProtocolKit
import Reporting
import Terminal

/// What went wrong for the drivers of real servers, which a verdict alone does not show.
struct ClientSummary {
  private(set) var sentences: [String] = []
  private(set) var waived: [String] = []

  /// Summarises one run.
  init(_ outcome: Outcome) {
    guard let troubles = outcome.clientTroubles else { return }
    waived = troubles.waived ?? []
    let names: [String] = troubles.neverSucceeded
    sentences =
      (names.isEmpty ? [] : ["\(Self.list(names)) never succeeded"])
      + Self.words(kills: troubles.kills, lateAnswers: troubles.lateAnswers)
      + Self.words(for: troubles.commonestError.map { ($0.text, $0.count) }, counting: "")
    if let servers = troubles.unreadServers {
      sentences.append("final reads are missing from \(Self.list(servers))")
    }
    sentences += (troubles.unconnectedRoles ?? []).map(ClientTroubles.words(forUnconnected:))
  }

  /// Summarises a campaign, scenario by scenario.
  init(_ result: CampaignResult) {
    for judged in result.judged {
      guard let tally = judged.tally?.clients else { continue }
      let unserved: String? = tally.unserved.map {
        "in \(TextLayout.counted($0.runs, noun: "run")) a client never succeeded, first "
          + "\(Self.list($0.clients)) with seed \(RunReport.seedText($0.seed))"
      }
      let unread: String? = tally.unread.map {
        "in \(TextLayout.counted($0.runs, noun: "run")) final reads are missing from a server: "
          + Self.list($0.servers)
      }
      let all: [String] =
        [unserved, unread].compactMap(\.self)
        + Self.words(kills: tally.kills, lateAnswers: tally.lateAnswers)
        + Self.words(for: tally.commonestError, counting: "at least ")
      sentences += all.map { result.words($0, about: judged) }
      waived += (tally.waived ?? []).map {
        result.words("in \(TextLayout.counted($0.count, noun: "run")) \($0.name)", about: judged)
      }
    }
  }

  private static func list(_ names: [String]) -> String {
    names.count > 8 ? TextLayout.first(8, of: names).joined(separator: ", ") : Sentence.list(names)
  }

  private static func words(kills: Int, lateAnswers: Int) -> [String] {
    [
      (kills, "\(TextLayout.counted(kills, noun: "driver")) timed out and had to be killed"),
      (
        lateAnswers,
        "\(TextLayout.counted(lateAnswers, noun: "answer")) after the heal took longer than the timeout"
      ),
    ].filter { $0.0 > 0 }.map(\.1)
  }

  private static func words(for error: (text: String, count: Int)?, counting bound: String)
    -> [String]
  {
    guard let error else { return [] }
    let count: String = TextLayout.counted(error.count, noun: "time")
    return ["commonest error, \(bound)\(count): \(PrintableText(error.text))"]
  }
}
