#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

extension RandomInstructions {
  /// Replaces the instructions in a part of a file that a thread has just mapped at an address.
  static func replace(
    in file: Descriptor, at offsets: Range<Int>, to address: Int, of thread: TracedThread
  ) {
    for site in sites(in: file) where offsets.contains(site) {
      thread.overwriteCode(with: replacement, at: address + site - offsets.lowerBound)
    }
  }

  /// Replaces the instructions in the program that a thread has just executed.
  static func replace(inProgramOf thread: TracedThread) {
    let link: String = "/proc/\(thread.identifier)/exe"
    guard let file = Descriptor.open(link, flags: O_RDONLY), !sites(in: file).isEmpty else {
      return
    }
    let path: String? = FileTree.link(at: link)
    for part in ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false)
    where part.path == path && !part.isWritable {
      let offsets: Range<Int> = part.offset..<part.offset + part.addresses.count
      replace(in: file, at: offsets, to: part.addresses.lowerBound, of: thread)
    }
  }

  /// Answers the instruction at which a thread got SIGILL; false if it is not one of those replaced.
  static func emulate(in thread: TracedThread, by randomness: ProgramRandomness) -> Bool {
    thread.transferRegisters(.getRegisters)
    guard let instruction = thread.instruction(at: thread.registers.instruction),
      instruction.isShapedLikeRandom(withOpcode: replacement)
    else { return false }
    thread.registers.readRandom(randomness.draw(.hardware).bits, by: instruction)
    thread.transferRegisters(.setRegisters)
    return true
  }
}
#endif
