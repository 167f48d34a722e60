#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The ELF file and the function in which an address of a process lies, for messages.
struct CodeLocation: CustomStringConvertible {
  private let file: String
  private let offset: Int
  /// The function's name; nil if the file has been stripped.
  private let function: String?

  /// Looks up an address of a thread; nil for code that no file backs, such as that of a JIT compiler.
  init?(of address: Int, in thread: pid_t) {
    guard let (mapping, offset) = ProcessFile("maps", of: thread).mapping(of: address),
      mapping.path.hasPrefix("/")
    else { return nil }
    (file, self.offset) = (mapping.path, offset)
    function = Self.function(at: offset, in: Descriptor(owning: open(file, O_RDONLY | O_CLOEXEC)))
  }

  var description: String {
    let name: String = file.fileName
    return function.map { "\($0) of \(name)" } ?? "\(name)+0x\(String(offset, radix: 16))"
  }

  /// Whether a thread's program is Python or Ruby, which print a traceback when they are interrupted.
  static func isInterpreter(_ thread: pid_t) -> Bool {
    let path: String? = try? FileManager.default.destinationOfSymbolicLink(
      atPath: "/proc/\(thread)/exe")
    return ["python", "ruby"].contains { path?.fileName.hasPrefix($0) == true }
  }

  private static func function(at offset: Int, in file: Descriptor) -> String? {
    // A section header has eight words: name and type, flags, address, offset, size, link, and two more.
    let header: [Int] = file.values(8, at: 0)
    guard header.count == 8 else { return nil }
    let words: [Int] = file.values((header[7] >> 32 & 0xffff) * 8, at: header[5])
    let sections: [[Int]] = (0..<words.count / 8).map { Array(words[($0 * 8)...].prefix(8)) }
    let (symbols, dynamicSymbols, isCode) = (2, 11, 4)
    guard
      let code = sections.first(where: {
        $0[1] & isCode != 0 && $0[3] <= offset && offset &- $0[3] < $0[4]
      }),
      let table = sections.first(where: { $0[0] >> 32 == symbols })
        ?? sections.first(where: { $0[0] >> 32 == dynamicSymbols }),
      let names = sections.dropFirst(table[5] & 0xffff_ffff).first
    else { return nil }
    // A symbol has three words: name and kind, address, size.
    let (address, entries) = (
      code[2] &+ offset &- code[3], file.values(table[4] / 8, at: table[3]) as [Int]
    )
    let index: Int? = stride(from: 0, to: entries.count - 2, by: 3).first {
      entries[$0 + 1] <= address && address &- entries[$0 + 1] < entries[$0 + 2]
    }
    return index.map { index in
      let bytes: [UInt8] = file.values(200, at: names[3] &+ entries[index] & 0xffff_ffff)
      return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    }
  }
}

extension Descriptor {
  /// Reads up to `count` integers from an offset of the file.
  fileprivate func values<Value: FixedWidthInteger & BitwiseCopyable>(_ count: Int, at offset: Int)
    -> [Value]
  {
    let size: Int = MemoryLayout<Value>.size
    var values: [Value] = Array(repeating: 0, count: max(0, min(count, status.st_size / size)))
    let filled: Int = values.withUnsafeMutableBytes {
      pread(number, $0.baseAddress, $0.count, offset)
    }
    return Array(values.prefix(max(0, filled) / size))
  }
}
#endif
