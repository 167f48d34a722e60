#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles `mmap` and `mremap` of large mappings, whose addresses `LargeMappings` chooses.
struct PlacementCalls: CallHandler {
  let call: CallContext

  /// Handles `mmap` by giving a large mapping an address that follows from the seed.
  ///
  /// Such a mapping reserves no swap space, so the real machine's memory does not limit it.
  func map(near hint: Int, count: Int, flags: Int32) -> Treatment {
    guard let size = Self.largeSize(count), flags & MAP_HUGETLB == 0 else { return .execute }
    let flags: Int32 = flags | MAP_NORESERVE
    let unplaced: Treatment = .rewrite(arguments: [3: Int(flags)])
    guard flags & (MAP_FIXED | Linux.mapsIfFree | Architecture.lowMappingFlag) == 0,
      let area = process.traits.largeMappings
    else { return unplaced }
    // `MAP_SHARED_VALIDATE` rejects `MAP_FIXED_NOREPLACE`.
    let isValidated: Bool = flags & MAP_SHARED != 0 && flags & MAP_PRIVATE != 0
    let fixed: Int = Int(flags | (isValidated ? MAP_FIXED : Linux.mapsIfFree))
    if hint == 0, !isValidated, let address = area.guess(for: size) {
      return .rewrite(arguments: [0: address, 3: fixed]) { result in
        process.traits.largeMappings?.last = result == address ? address : nil
        return result == -Int(EEXIST) ? TracedThread.Sequel.again : result
      }
    }
    let (taken, wanted): ([Range<Int>], Int) = (takenRanges, hint & -Machine.pageSize)
    if Self.isFree(size, at: wanted, among: taken) {
      return .rewrite(arguments: [0: wanted, 3: fixed])
    }
    guard let address = area.search(for: size, among: taken) else { return unplaced }
    process.traits.largeMappings?.last = address
    return .rewrite(arguments: [0: address, 3: fixed])
  }

  /// Handles `mremap`, and chooses the new address of a large mapping that cannot grow where it is.
  func resize(at address: Int, from oldCount: Int, to count: Int, flags: Int) -> Treatment {
    if kernel.host != nil { MappingCalls(call).noteResize(at: address, to: count) }
    guard flags == Linux.mayMove, let size = Self.largeSize(count),
      (0...size - Machine.pageSize).contains(oldCount)
    else { return .execute }
    let (taken, old): ([Range<Int>], Int) = (takenRanges, Self.wholePages(oldCount))
    guard !Self.isFree(size - old, at: address &+ old, among: taken),
      let target = process.traits.largeMappings?.search(for: size, among: taken)
    else { return .execute }
    process.traits.largeMappings?.last = target
    return .rewrite(arguments: [3: flags | Linux.movesToAddress, 4: target])
  }

  private var takenRanges: [Range<Int>] {
    ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false).map(\.addresses)
  }

  private static func isFree(_ size: Int, at address: Int, among taken: [Range<Int>]) -> Bool {
    let all: Range<Int> = Architecture.userAddresses
    return all.contains(address) && address + size <= all.upperBound && !taken.isEmpty
      && !taken.contains { $0.overlaps(address..<address + size) }
  }

  /// The size of a large mapping in bytes, rounded up to whole pages; nil for a small one, and for one that cannot fit.
  private static func largeSize(_ count: Int) -> Int? {
    count > LargeMappings.leastSize - Machine.pageSize
      && count < Architecture.userAddresses.upperBound
      ? wholePages(count) : nil
  }

  private static func wholePages(_ count: Int) -> Int {
    (count + Machine.pageSize - 1) & -Machine.pageSize
  }
}
#endif
