/// Which runs of a campaign are made here, when several machines share it: every nth, from one on.
///
/// A part is a function of seeds, number and count alone, so a lost part can be run again.
package struct CampaignPart: Codable, Hashable, Sendable {
  /// The number of the part, from one.
  package let number: UInt64
  /// How many parts there are.
  package let count: UInt64

  /// All runs.
  package static let all = CampaignPart(1, of: 1)

  /// Creates a part; its number must lie between one and the count.
  package init(_ number: UInt64, of count: UInt64) {
    precondition((1...max(count, 1)).contains(number), "there is no part \(number) of \(count)")
    (self.number, self.count) = (number, count)
  }

  /// The most parts that a campaign can have.
  package static let most: UInt64 = 1_000_000

  /// Whether there is such a part; one that was decoded may be none.
  package var isValid: Bool { number >= 1 && number <= count && count <= Self.most }

  /// The place of its first run in the campaign.
  var first: UInt64 { number - 1 }
}

extension CampaignPart: CustomStringConvertible {
  /// The part as a command line says it, such as `3/16`.
  package var description: String { "\(number)/\(count)" }
}
