import Determinism
import ProtocolKit

/// Counts what a run has reached, for the summary of its campaign.
///
/// No digest or verdict may depend on it: a scripted rerun of a seed lacks the counts of the nemesis.
final class Reach {
  private var counts: SortedMap<String, Int> = SortedMap()

  /// Summaries add up the names that begin with "combination ", and those that begin with "action ".
  func count(_ name: String, by amount: Int = 1) { counts[name, default: 0] += amount }

  /// Makes the summary say so if no run counts a name.
  func expect(_ name: String) { count(name, by: 0) }

  var all: [Caveats.Reached] { counts.map { Caveats.Reached($0.key, count: $0.value) } }
}

extension Cluster {
  var reach: Reach { log.reach }
}
