#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

extension CodePatch {
  /// Patches a part of a file that a thread has mapped at an address, or takes the patches back.
  static func write(
    _ byte: KeyPath<CodePatch, UInt8>, in file: Descriptor, at offsets: Range<Int>, to address: Int,
    of thread: TracedThread
  ) {
    for patch in all(in: file) where offsets.contains(patch.offset) {
      thread.overwriteCode(
        with: patch[keyPath: byte], at: address + patch.offset - offsets.lowerBound)
    }
  }

  /// The same for all code among the mappings of a thread.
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

  /// Answers the instruction at which a thread got SIGILL; false if it is not one of those replaced.
  static func emulate(in thread: TracedThread, by kernel: SimulatedKernel) -> Bool {
    thread.transferRegisters(.getRegisters)
    let address: Int = thread.registers.instruction
    if thread.read(Pointer<UInt16>(address)) == CPUIDInstructions.replaced {
      let machine: Machine = Machine(of: kernel.host)
      let number: Int = machine.processors == 1 ? 0 : machine.processor(of: thread)
      thread.registers.identify(VirtualProcessor(number, among: machine.processors))
    } else {
      guard let instruction = thread.instruction(at: address),
        instruction.isShapedLikeRandom(withOpcode: RandomInstructions.replacement)
      else { return false }
      thread.registers.readRandom(kernel.randomness.draw(.hardware).bits, by: instruction)
    }
    thread.transferRegisters(.setRegisters)
    return true
  }
}
#endif
