import Determinism
package import Exploration
import OrreryBase
import Terminal

/// Harm as people read it, in the same words in every command.
extension Harm.Damage {
  /// The most settings that a clause names.
  private static let mostSettings: Int = 2

  /// Such as `at least 37 writes in all, 12 in one run`; nil if that says no more than the number of runs.
  package var amountWords: String? {
    guard let amount, amount.isExact || amount.total > runs else { return nil }
    let noun: String =
      question == .stale ? "read" : question == .lost ? "acknowledged write" : "write"
    return (amount.isExact ? "" : "at least ") + TextLayout.counted(amount.total, noun: noun)
      + (runs > 1
        ? " in all, \(amount.isExact ? "" : "at least ")\(TextLayout.grouped(amount.most)) in one run"
        : "")
  }

  /// What follows "none": whether that was luck; `naming` puts a setting into a product's words.
  package func outlook(naming: (String) -> String) -> String {
    standing == .impossible
      ? "; impossible by design"
      : standing == .allowedNotSeen ? ", but allowed by \(causes(naming: naming))" : ""
  }

  /// All that is known, as a clause that follows the question; `all` is the number of runs, and nil for one alone.
  package func words(of all: Int?, names: ProductNames) -> String {
    let share = { (some: Int) -> String? in
      all.map { "in \(TextLayout.grouped(some)) of \(TextLayout.counted($0, noun: "run"))" }
    }
    let allowed: String? = settings.isEmpty ? nil : causes(naming: names.annotating)
    switch standing {
    case .unknown: return "not known" + (allowed.map { "; allowed by \($0)" } ?? "")
    case .allowedNotSeen, .impossible, .notSeen:
      let extent: String? =
        cleanRuns == all ? "in \(TextLayout.counted(cleanRuns, noun: "run"))" : share(cleanRuns)
      return "none" + (extent.map { " \($0)" } ?? "") + outlook(naming: names.annotating)
    case .seen:
      let cause: String =
        violated.isEmpty
        ? "allowed by \(allowed ?? "the settings")"
        : (allowed.map { "caused by \($0), " } ?? "") + "violating \(Sentence.list(violated))"
      return [share(runs), amountWords].compactMap(\.self).map { $0 + ", " }.joined() + cause
    }
  }

  private func causes(naming: (String) -> String) -> String {
    TextLayout.first(Self.mostSettings, of: settings.map(naming)).joined(separator: "; ")
  }
}
