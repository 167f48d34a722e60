#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

extension CodePatch {
  /// Applies or undoes the patches in a range of a file's code that a thread has mapped at an address.
  ///
  /// `byte` selects what is written: the replacement bytes or the original ones.
  static func write(
    _ byte: KeyPath<CodePatch, UInt8>, in file: Descriptor, at offsets: Range<Int>, to address: Int,
    of thread: TracedThread
  ) {
    for patch in all(in: file) where offsets.contains(patch.offset) {
      thread.overwriteCode(
        with: patch[keyPath: byte], at: address + patch.offset - offsets.lowerBound)
    }
  }

  /// Applies or undoes the patches in all code files among a thread's mappings; `byte` selects replacement or original
  /// bytes.
  static func write(
    _ byte: KeyPath<CodePatch, UInt8>, in mappings: [Mapping], of thread: TracedThread
  ) {
    let folder: String = "/proc/\(thread.identifier)"
    let program: String? = FileTree.link(at: folder + "/exe")
    for part in mappings where part.isExecutable && !part.isShared && part.inode != 0 {
      let path: String = folder + (part.path == program ? "/exe" : "/root" + part.path)
      guard let file = Descriptor.open(path, flags: O_RDONLY) else { continue }
      let offsets: Range<Int> = part.offset..<part.offset + part.addresses.count
      write(byte, in: file, at: offsets, to: part.addresses.lowerBound, of: thread)
    }
  }
}

extension TracedThread {
  /// Emulates the `rdtsc`, `cpuid`, `rdrand` or similar instruction at which the thread got a signal; false for any
  /// other.
  func answerQuery(after signal: Int32, by kernel: SimulatedKernel) -> Bool {
    transferRegisters(.getRegisters)
    guard let read = instruction(at: registers.instruction), let query = read.query(raising: signal)
    else { return false }
    switch query {
    case .counter:
      // Programs calibrate by a reading of the clock and this one, so the varying charge must not come between them.
      registers.readTimeStamp(Int(kernel.clock.timeStamp), by: read)
      chargeWithinTurn(by: kernel.clock, isPolling: true)
    case .identity:
      let machine: Machine = Machine(of: kernel.host)
      let number: Int = machine.processors == 1 ? 0 : machine.processor(of: self)
      registers.identify(VirtualProcessor(number, among: machine.processors), by: read)
    case .random: registers.readRandom(kernel.randomness.draw(.hardware).bits, by: read)
    }
    transferRegisters(.setRegisters)
    return true
  }
}
#endif
