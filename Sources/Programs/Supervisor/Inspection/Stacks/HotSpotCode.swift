/// Says what the code that HotSpot has generated was doing at a return address.
///
/// Such code lies in blobs in a few heaps. A heap is cut into segments, and a map has a byte for each that says how
/// many segments to go back towards the start of its blob. A compiled method, an `nmethod`, is a blob that lists its
/// return addresses; each leads to a chain of scopes, from the innermost inlined method to the compiled one.
struct HotSpotCode {
  enum Site {
    /// A call from a frame of a fixed size, which shows no frames if it is a stub's or a native wrapper's.
    case call(frames: [RuntimeFrame], frameBytes: Int)
    /// The method was deoptimized, and the real return address is at an offset in its frame.
    case moved(offset: Int)
  }

  private struct Heap {
    let start: Int
    let end: Int
    let map: Int
    let segmentBits: Int
  }

  /// The addresses of the parts of an `nmethod`.
  private struct Parts {
    let code: Int
    let deoptimizers: [Int]
    let methods: Int
    let returns: (start: Int, end: Int)
    let scopes: (start: Int, end: Int)
  }

  private static let mostHeaps: Int = 8
  private static let mostHops: Int = 1024
  private static let mostScopes: Int = 256
  private static let freeSegment: Int = 0xFF
  /// In this release most parts of an `nmethod` lie outside its blob.
  private static let firstVersionWithOuterParts: Int = 25

  private let jvm: HotSpotTables
  private let heaps: [Heap]
  private let interpreter: (start: Int, size: Int)
  /// Where a Java method returns to that the JVM itself has called.
  let entryReturn: Int

  /// Reads what is fixed once any Java code has run.
  init(in jvm: HotSpotTables) throws {
    self.jvm = jvm
    let list: Int = try jvm.word("CodeCache::_heaps")
    let count: Int =
      try (try? jvm.int("GrowableArrayBase::_len", of: list))
      ?? jvm.int("GenericGrowableArray::_len", of: list)
    let first: Int = try jvm.word("GrowableArray<int>::_data", of: list)
    heaps = try (0..<max(0, min(count, Self.mostHeaps))).map { (index: Int) in
      let heap: Int = try jvm.word(at: first &+ index &* HotSpotTables.wordBytes)
      let space: Int = try heap &+ jvm.entry("CodeHeap::_memory")
      return try Heap(
        start: jvm.word("VirtualSpace::_low", of: space),
        end: jvm.word("VirtualSpace::_high_boundary", of: space),
        map: jvm.word("VirtualSpace::_low", of: heap &+ jvm.entry("CodeHeap::_segmap")),
        segmentBits: jvm.int("CodeHeap::_log2_segment_size", of: heap))
    }
    let queue: Int = try jvm.word("AbstractInterpreter::_code")
    interpreter = try (
      jvm.word("StubQueue::_stub_buffer", of: queue), jvm.int("StubQueue::_buffer_limit", of: queue)
    )
    entryReturn = try jvm.word("StubRoutines::_call_stub_return_address")
  }

  func isInterpreter(at address: Int) -> Bool {
    address >= interpreter.start && address &- interpreter.start < interpreter.size
  }

  /// The blob that has an address now.
  func blob(around address: Int) throws -> Int {
    let heap: Heap = try HotSpotTables.known(
      heaps.first { $0.start <= address && address < $0.end })
    var segment: Int = (address &- heap.start) &>> heap.segmentBits
    for _ in 0..<Self.mostHops {
      let hop: Int = try jvm.number(UInt8.self, at: heap.map &+ segment)
      guard hop != Self.freeSegment, hop <= segment else { break }
      if hop == 0 {
        return try heap.start &+ segment &<< heap.segmentBits &+ jvm.entry("HeapBlock")
      }
      segment &-= hop
    }
    throw HotSpotTables.Unreadable()
  }

  func site(at address: Int, in blob: Int) throws -> Site {
    let frameBytes: Int = try jvm.int("CodeBlob::_frame_size", of: blob) &* HotSpotTables.wordBytes
    guard frameBytes > 0 else { throw HotSpotTables.Unreadable() }
    guard try jvm.text(at: jvm.word("CodeBlob::_name", of: blob)) == "nmethod" else {
      return .call(frames: [], frameBytes: frameBytes)
    }
    let parts: Parts = try parts(of: blob)
    guard !parts.deoptimizers.contains(address) else {
      return .moved(offset: try jvm.int("nmethod::_orig_pc_offset", of: blob))
    }
    var (next, frames): (Int, [RuntimeFrame]) = (try scope(at: address, in: parts), [])
    let scopes: [UInt8] = try jvm.bytes(
      count: parts.scopes.end &- parts.scopes.start, at: parts.scopes.start)
    for _ in 0..<Self.mostScopes where next > 0 {
      var stream: HotSpotStream = HotSpotStream(of: scopes.dropFirst(next), version: jvm.version)
      next = try stream.unsigned()
      // Both count from one; the bytecode before the first is the entry of a synchronized method.
      let (slot, index): (Int, Int) = try (stream.unsigned() &- 1, max(0, stream.unsigned() &- 1))
      let method: Int = try jvm.word(at: parts.methods &+ slot &* HotSpotTables.wordBytes)
      if let frame: RuntimeFrame = try HotSpotMethod(at: method, in: jvm).frame(at: index) {
        frames.append(frame)
      }
    }
    guard next == 0 else { throw HotSpotTables.Unreadable() }
    return .call(frames: frames, frameBytes: frameBytes)
  }

  /// The offset of the innermost scope of exactly this return address, since a near one may be on another line.
  private func scope(at address: Int, in parts: Parts) throws -> Int {
    let (start, end): (Int, Int) = parts.returns
    let list: [UInt8] = try jvm.bytes(count: end &- start, at: start)
    let (size, field): (Int, Int) = try (jvm.entry("PcDesc"), jvm.entry("PcDesc::_pc_offset"))
    let row: Int? = stride(from: 0, to: list.count, by: max(1, size)).first {
      list.copiedNumber(Int32.self, at: $0 &+ field) == address &- parts.code
    }
    let scope: Int = try jvm.int(
      "PcDesc::_scope_decode_offset", of: start &+ HotSpotTables.known(row))
    return try HotSpotTables.known(scope > 0 ? scope : nil)
  }

  private func parts(of blob: Int) throws -> Parts {
    func part(_ name: String, from base: Int) throws -> Int { try base &+ jvm.int(name, of: blob) }
    guard jvm.version >= Self.firstVersionWithOuterParts else {
      let returns: Int = try part("nmethod::_scopes_pcs_offset", from: blob)
      return try Parts(
        code: jvm.word("CodeBlob::_code_begin", of: blob),
        deoptimizers: [
          jvm.word("CompiledMethod::_deopt_handler_begin", of: blob),
          jvm.word("CompiledMethod::_deopt_mh_handler_begin", of: blob),
        ],
        methods: part("nmethod::_metadata_offset", from: blob),
        returns: (returns, part("nmethod::_dependencies_offset", from: blob)),
        scopes: (jvm.word("CompiledMethod::_scopes_data_begin", of: blob), returns))
    }
    let fixed: Int = try jvm.word("nmethod::_immutable_data", of: blob)
    let changing: Int = try jvm.word("CodeBlob::_mutable_data", of: blob)
    let scopes: Int = try part("nmethod::_scopes_data_offset", from: fixed)
    return try Parts(
      code: part("CodeBlob::_code_offset", from: blob),
      deoptimizers: [
        part("nmethod::_deopt_handler_offset", from: blob),
        part("nmethod::_deopt_mh_handler_offset", from: blob),
      ],
      methods: part("CodeBlob::_relocation_size", from: changing),
      returns: (part("nmethod::_scopes_pcs_offset", from: fixed), scopes),
      scopes: (scopes, part("nmethod::_immutable_data_size", from: fixed)))
  }
}
