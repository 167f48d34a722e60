/// Finds the `JavaThread` of a stopped thread by the stack that it runs on.
struct HotSpotThreads {
  private static let mostThreads: Int = 1 << 16

  /// The last answer for each thread identifier, which is only a guess at the next.
  private var guesses: [Int: Int] = [:]

  /// The address of the thread's frame anchor, and the end of its stack.
  mutating func anchor(of stopped: StoppedThread, in jvm: HotSpotTables) throws -> (
    address: Int, stackEnd: Int
  ) {
    // A `JavaThread` that has ended may still name a stack that is in use again, but has no Java frame.
    func match(_ thread: Int) throws -> (address: Int, stackEnd: Int)? {
      let end: Int = try jvm.word("JavaThread::_stack_base", of: thread)
      guard stopped.stackPointer < end,
        try end &- stopped.stackPointer <= jvm.word("JavaThread::_stack_size", of: thread)
      else { return nil }
      let anchor: Int = try thread &+ jvm.entry("JavaThread::_anchor")
      let top: Int = try jvm.word("JavaFrameAnchor::_last_Java_sp", of: anchor)
      return stopped.stackPointer < top && top < end ? (anchor, end) : nil
    }
    if let guess: Int = guesses[stopped.identifier], let found: (Int, Int) = try? match(guess) {
      return found
    }
    let thread: Int? = try Self.all(in: jvm).first { try match($0) != nil }
    guesses[stopped.identifier] = thread
    return try HotSpotTables.known(thread.flatMap(match))
  }

  private static func all(in jvm: HotSpotTables) throws -> [Int] {
    // JDK 11 exports a linked list, later releases an array.
    if let first: Int = try? jvm.word("Threads::_thread_list") {
      let threads: some Sequence<Int> = sequence(first: first) {
        try? jvm.word("JavaThread::_next", of: $0)
      }
      return threads.prefix(mostThreads).prefix { $0 != 0 }
    }
    let list: Int = try jvm.word("ThreadsSMRSupport::_java_thread_list")
    let count: Int = try min(jvm.int("ThreadsList::_length", of: list), mostThreads)
    let array: [UInt8] = try jvm.bytes(
      count: count &* HotSpotTables.wordBytes, at: jvm.word("ThreadsList::_threads", of: list))
    return (0..<count).compactMap {
      array.copiedNumber(Int.self, at: $0 &* HotSpotTables.wordBytes)
    }
  }
}
