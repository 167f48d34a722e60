import Determinism

/// What a nemesis can tell of a request from its first segment.
package struct RequestOutline {
  /// How many bytes of a request are searched for the spelling of its verb.
  private static let verbReach: Int = 128

  /// The same for requests that differ only in their values.
  package let kind: UInt64
  /// How much is at stake if it goes wrong: from 1 for a heartbeat to 8 for a change.
  package let weight: UInt64
  package let isHTTP: Bool
  /// Whether it changes data, so that a repetition may do harm.
  package let isChange: Bool
  /// Its verb, such as `COMMIT`, as the request spells it; nil if it has no well-known one.
  package let verb: String?

  package init(_ payload: [UInt8]) {
    let (family, detail, purpose) = RequestText(payload).summary
    verb =
      RequestText.isVerb(family)
      ? [family, family.lowercased()].first(
        where: RequestText(Array(payload.prefix(Self.verbReach))).contains) : nil
    kind = Digest(of: Array((family + detail).utf8)).value
    isChange = purpose >= .taking
    weight =
      switch purpose {
      case .courtesy: 1
      case .reading: 2
      case .unknown: 4
      case .taking, .changing: 8
      }
    let line: ArraySlice<UInt8> = payload.prefix { $0 >= 32 }
    isHTTP = line.dropLast().suffix(8).elementsEqual(" HTTP/1.".utf8)
  }
}
