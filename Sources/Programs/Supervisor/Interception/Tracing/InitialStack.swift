#if os(Linux)
import OrreryLinux

/// What exec leaves at the stack pointer: argc, argv, envp and the auxiliary vector.
///
/// The vector has the keys of Linux 6.1 in their order, and describes the virtual processor.
struct InitialStack {
  /// The keys of the auxiliary vector, with the values of Linux's `AT_` constants.
  enum Key: Int, CaseIterable {
    case vdso = 33, leastSignalStack = 51, capabilities = 16, pageSize = 6, clockTicks = 17
    case headers = 3, headerSize = 4, headerCount = 5, loader = 7, flags = 8, entry = 9
    case user = 11, effectiveUser = 12, group = 13, effectiveGroup = 14, isSecure = 23
    case random = 25, moreCapabilities = 26, path = 31, platform = 15, descriptor = 2
  }

  /// The words argc, argv and envp, including the null pointer that ends each list.
  var lists: [Int] = []
  /// The values of the auxiliary vector by key; the dictionary is never iterated.
  var values: [Key: Int] = [:]

  /// Reads the stack of a thread that has just called exec; nil if the process has been killed.
  init?(of thread: TracedThread) {
    var (address, unread): (Int, ArraySlice<Int>) = (thread.registers.stack, [])
    func next() -> Int? {
      if unread.isEmpty {
        let size: Int = Machine.pageSize - address % Machine.pageSize
        unread = ArraySlice(thread.read(size / 8, at: Pointer<Int>(address)) ?? [])
        address += size
      }
      return unread.popFirst()
    }
    var zeros: Int = 0
    while zeros < 2 {
      guard let word = next() else { return nil }
      if word == 0, !lists.isEmpty { zeros += 1 }
      lists.append(word)
    }
    while let number = next(), number != 0, let value = next() {
      if let key = Key(rawValue: number) { values[key] = value }
    }
    values[.leastSignalStack] = VirtualProcessor.leastSignalStack
    values[.capabilities] = Int(VirtualProcessor.capabilities)
    values[.moreCapabilities] = 0
  }

  var vector: [Int] {
    Key.allCases.flatMap { key -> [Int] in values[key].map { [key.rawValue, $0] } ?? [] } + [0, 0]
  }
}
#endif
