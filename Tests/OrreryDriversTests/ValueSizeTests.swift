import Determinism
import Histories
import Testing

@testable import OrreryDrivers

@Suite struct ValueSizeTests {
  /// The sizes of a chain of compare-and-sets.
  private func sizes(seed: UInt64, within bounds: ClosedRange<Int>? = 0...2 << 20) -> [Int64] {
    var options = WorkloadOptions(ofDrivers: .register)
    options.valueBytes = bounds
    let draw = Randomness(seed: seed).draw(.nodeChoice)
    var sizes = ValueSizes(for: options, by: draw)
    var all: [Int64] = []
    for value in UInt64(0)..<200 {
      let request = Request.register(
        "cas", of: .integer(0), with: [("from", .integer(value)), ("to", .integer(value + 1))])
      guard case .message(let body) = sizes.pad(request, by: draw.purpose(value + 9)).course,
        let size = body["padding"]?.integer
      else { continue }
      #expect(body["from_padding"]?.integer == (all.last ?? 0))
      all.append(size)
    }
    return all
  }

  @Test func `most runs have pages, some bytes and some megabytes, and all keep their budget`() {
    let runs = (UInt64(0)..<60).map { sizes(seed: $0) }
    let largest = runs.compactMap { $0.max() }
    #expect(largest.count { (256...12_288).contains($0) } > 30)
    #expect(largest.contains { $0 <= 32 } && largest.contains { $0 > 1_000_000 })
    let most: Int64 = (4 << 20) + 200 * 32
    #expect(runs.allSatisfy { $0.reduce(0, +) <= most })
  }

  @Test func `bounds hold, and zero leaves the field out`() {
    let all = (UInt64(0)..<10).flatMap { sizes(seed: $0, within: 100...300) }
    #expect(all.count == 2_000 && all.allSatisfy { (100...300).contains($0) })
    #expect(sizes(seed: 1, within: 0...0).isEmpty && sizes(seed: 1, within: nil).isEmpty)
  }
}
