/// Which runs of a campaign have ended here: all before some run, but for the few that are missing.
///
/// Runs end in any order, so a campaign that is to go on later has to know more than their number.
package struct EndedRuns: Codable, Hashable, Sendable {
  /// The share of the campaign's runs that are made here.
  package let part: CampaignPart
  /// The place in the campaign of the first run behind all that have ended.
  package private(set) var next: UInt64
  /// The places of the runs before it that have not ended, in ascending order.
  package private(set) var missing: [UInt64] = []

  /// Creates the beginning of a part, where no run has ended.
  package init(of part: CampaignPart = .all) {
    self.part = part
    next = part.first
  }

  /// Takes in that the run at a place has ended.
  package mutating func insert(_ place: UInt64) {
    while next <= place {
      missing.append(next)
      next += part.count
    }
    missing.removeAll { $0 == place }
  }

  /// How many runs of a valid part have ended; nil if the places cannot be those of the part.
  var count: UInt64? {
    let isOfPart = { (place: UInt64) in place % part.count == part.first }
    guard isOfPart(next), missing.allSatisfy({ isOfPart($0) && $0 < next }),
      zip(missing, missing.dropFirst()).allSatisfy({ $0 < $1 })
    else { return nil }
    return next / part.count - UInt64(missing.count)
  }

  /// Whether every run up to a place has ended.
  package func reaches(_ place: UInt64) -> Bool {
    next > place && missing.allSatisfy { $0 > place }
  }
}
