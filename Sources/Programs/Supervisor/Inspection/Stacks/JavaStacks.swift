/// Reads the Java frames of a thread of HotSpot, on x86-64.
///
/// A thread that leaves Java for native code notes its last Java frame in an anchor, where the walk begins. The
/// return address tells the kind of each frame. The interpreter's frames are chained by frame pointers and hold their
/// method and bytecode. Generated code has frames of a fixed size (`HotSpotCode`). Where the JVM has called Java, as
/// for a static initializer, an entry frame keeps the anchor from before.
///
/// Code and classes are freed and their addresses used again, so what is remembered about an address counts only
/// while its evidence is unchanged. For generated code that is its blob and the number of its compilation, which no
/// other compilation gets. A method has no such number. But a class is unloaded only by a collection that began after
/// it last ran, so all is forgotten when one begins; and the method's bytes are compared, since an agent can redefine
/// it at any time.
struct JavaStacks: RuntimeStacks {
  private struct Registers {
    let stack: Int
    let frame: Int
    let address: Int
  }

  /// A copy of the Java part of a stack, which saves a read for each word.
  private struct Stack {
    let start: Int
    let bytes: [UInt8]

    func word(_ slot: Int, from address: Int) throws -> Int {
      let offset: Int = address &+ slot &* HotSpotTables.wordBytes &- start
      return try HotSpotTables.known(bytes.copiedNumber(Int.self, at: offset))
    }
  }

  /// Where things are kept, in words from a frame pointer.
  private enum Slot {
    static let returnAddress: Int = 1
    static let callerFrame: Int = 0
    static let callerStack: Int = -1
    static let method: Int = -3
    static let bytecode: Int = -8
    /// In an entry frame; the tables have it too, and another number for other processors.
    static let callWrapper: Int = -6
  }

  /// The releases whose frames were compared with their own stack traces.
  private static let verifiedVersions: [Int] = [11, 17, 21, 25]
  private static let mostSteps: Int = 256
  /// Room for `mostSteps` frames of a usual size.
  private static let mostStackBytes: Int = 1 << 16
  /// A call pushes the return address, and the callee the frame pointer.
  private static let linkBytes: Int = 2 * HotSpotTables.wordBytes

  private let jvm: HotSpotTables
  private var threads: HotSpotThreads = HotSpotThreads()
  /// Nil until a thread has a Java frame, since the JVM may still be starting.
  private var code: HotSpotCode?
  private var collections: Int = 0
  private var sites: [Int: (evidence: [Int], site: HotSpotCode.Site)] = [:]
  private var bytecodes: [Int: (evidence: [UInt8], frame: RuntimeFrame?)] = [:]

  init?(in memory: ProcessMemory) {
    guard let jvm: HotSpotTables = try? HotSpotTables(in: memory),
      Self.verifiedVersions.contains(jvm.version),
      (try? jvm.entry("frame::entry_frame_call_wrapper_offset")) == Slot.callWrapper
    else { return nil }
    self.jvm = jvm
  }

  mutating func frames(of thread: StoppedThread) -> [RuntimeFrame] {
    var frames: [RuntimeFrame] = []
    try? walk(thread, into: &frames)
    return frames
  }

  /// Adds frames until something cannot be read, which is also how a whole stack ends.
  private mutating func walk(_ thread: StoppedThread, into frames: inout [RuntimeFrame]) throws {
    let (anchor, end): (Int, Int) = try threads.anchor(of: thread, in: jvm)
    var next: Registers = try registers(in: anchor)
    let size: Int = min(end &- next.stack, Self.mostStackBytes)
    let stack: Stack = Stack(start: next.stack, bytes: try jvm.bytes(count: size, at: next.stack))
    let code: HotSpotCode = try self.code ?? HotSpotCode(in: jvm)
    self.code = code
    try forgetUnloaded()
    for _ in 0..<Self.mostSteps {
      let now: Registers = next
      if now.address == code.entryReturn {
        let wrapper: Int = try stack.word(Slot.callWrapper, from: now.frame)
        next = try registers(in: wrapper &+ jvm.entry("JavaCallWrapper::_anchor"))
      } else if code.isInterpreter(at: now.address) {
        if let frame: RuntimeFrame = try interpreted(at: now.frame, on: stack) {
          frames.append(frame)
        }
        let top: Int = try stack.word(Slot.callerStack, from: now.frame)
        next = try caller(of: now.frame, top: top, on: stack)
      } else {
        var site: HotSpotCode.Site = try self.site(at: now.address, in: code)
        if case .moved(let offset) = site {
          site = try self.site(at: stack.word(0, from: now.stack &+ offset), in: code)
        }
        guard case .call(let inlined, let frameBytes) = site else { return }
        frames += inlined
        let top: Int = now.stack &+ frameBytes
        next = try caller(of: top &- Self.linkBytes, top: top, on: stack)
      }
      guard next.stack > now.stack else { return }
    }
  }

  private mutating func forgetUnloaded() throws {
    let heap: Int = try jvm.word("Universe::_collectedHeap")
    let begun: Int = try jvm.int("CollectedHeap::_total_collections", of: heap)
    if begun != collections { (collections, sites, bytecodes) = (begun, [:], [:]) }
    // Shenandoah does not count its collections, and has a size for its regions only if it is in use.
    if (try? jvm.word("ShenandoahHeapRegion::RegionSizeBytes")) ?? 0 != 0 { bytecodes = [:] }
  }

  private func registers(in anchor: Int) throws -> Registers {
    let top: Int = try jvm.word("JavaFrameAnchor::_last_Java_sp", of: anchor)
    let address: Int = try jvm.word("JavaFrameAnchor::_last_Java_pc", of: anchor)
    // An anchor leaves out the address if it is the one that the call has pushed.
    return try Registers(
      stack: top, frame: jvm.word("JavaFrameAnchor::_last_Java_fp", of: anchor),
      address: address != 0 ? address : jvm.word(at: top &- HotSpotTables.wordBytes))
  }

  private func caller(of frame: Int, top: Int, on stack: Stack) throws -> Registers {
    try Registers(
      stack: top, frame: stack.word(Slot.callerFrame, from: frame),
      address: stack.word(Slot.returnAddress, from: frame))
  }

  private mutating func interpreted(at pointer: Int, on stack: Stack) throws -> RuntimeFrame? {
    let method: HotSpotMethod = try HotSpotMethod(
      at: stack.word(Slot.method, from: pointer), in: jvm)
    let address: Int = try stack.word(Slot.bytecode, from: pointer)
    let evidence: [UInt8] = try method.contents()
    if bytecodes[address]?.evidence != evidence {
      bytecodes[address] = (evidence, try method.frame(at: address &- method.code))
    }
    return bytecodes[address]?.frame
  }

  private mutating func site(at address: Int, in code: HotSpotCode) throws -> HotSpotCode.Site {
    // The blob is looked up each time, since the header of a freed one can outlast its code.
    let blob: Int = try code.blob(around: address)
    let evidence: [Int] = try [
      blob, jvm.word("CodeBlob::_name", of: blob), jvm.int("nmethod::_compile_id", of: blob),
    ]
    if sites[address]?.evidence != evidence {
      sites[address] = (evidence, try code.site(at: address, in: blob))
    }
    return try HotSpotTables.known(sites[address]?.site)
  }
}
