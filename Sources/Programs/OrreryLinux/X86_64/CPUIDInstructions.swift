#if os(Linux) && !arch(arm64)
/// Finds `cpuid`, which only some processors can trap, so that the `VirtualProcessor` can answer it.
///
/// It becomes `rsm`, which has the same length and is invalid outside the firmware.
enum CPUIDInstructions {
  static let (original, replacement): (UInt8, UInt8) = (0xa2, 0xaa)
  /// How many bytes before a candidate decoding begins; from any byte, it finds the boundaries of instructions within
  /// this distance.
  private static let runUp: Int = 96

  /// Finds each `cpuid` in a range of a file's code, and returns the patches that replace it.
  ///
  /// The opcode's bytes also occur inside other instructions and in tables, so the code is decoded up to them. Outside
  /// a known function, code is told from a table by an instruction that selects the leaf.
  static func patches(in file: CodeFile, within code: Range<Int>) -> [CodePatch] {
    var sites: [Int] = []
    for site in file.occurrences(of: [0x0f, original], in: code) {
      let function: Int? = file.function(around: site)
      let start: Int = max(function ?? code.lowerBound, function == nil ? 0 : sites.last ?? 0)
      let near: Int = max(start, site - runUp)
      guard let before = boundaries(from: near, to: site, in: file) else { continue }
      let isCode: Bool =
        function == nil
        ? before.suffix(12).contains { selectsLeaf(at: $0, in: file) }
        : near == start || boundaries(from: start, to: site, in: file) != nil
      if isCode { sites.append(site) }
    }
    return sites.map { CodePatch(offset: $0 + 1, original: original, replacement: replacement) }
  }

  /// Where the instructions between two offsets begin; nil if the last one runs past the end.
  private static func boundaries(from start: Int, to end: Int, in file: CodeFile) -> [Int]? {
    var (found, next): ([Int], Int) = ([], start)
    while next < end {
      found.append(next)
      next += Instruction(file.bytes[next...])?.length ?? 1
    }
    return next == end ? found : nil
  }

  /// Whether an instruction clears eax, or loads it with a leaf's number, from a register or from the stack.
  private static func selectsLeaf(at offset: Int, in file: CodeFile) -> Bool {
    let start: Int = file.bytes[offset] & 0xf3 == 0x40 ? offset + 1 : offset
    let operands: Int = file.number(UInt32.self, at: start + 1)
    return switch file.bytes[start] {
    case 0xb8: operands & 0x3fff_ff00 == 0  // mov eax, LEAF
    case 0x31: operands & 0xff == 0xc0  // xor eax, eax
    case 0x89: operands & 0xc7 == 0xc0  // mov eax, r32
    case 0x8b: operands & 0xffff == 0x2444 || operands & 0xff == 0x45  // mov eax, [rsp or rbp]
    default: false
    }
  }
}
#endif
