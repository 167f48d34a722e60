import Determinism

/// What a nemesis can tell of a request from its first segment.
package struct RequestOutline {
  /// The same for requests that differ only in their values.
  package let kind: UInt64
  /// How much is at stake if it goes wrong: from 1 for a heartbeat to 8 for a change.
  package let weight: UInt64
  package let isHTTP: Bool

  package init(_ payload: [UInt8]) {
    let (family, detail, purpose) = RequestText(payload).summary
    kind = Digest(of: Array((family + detail).utf8)).value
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
