#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The files whose code a process has mapped.
struct MappedCode {
  let parts: [Mapping]
  private let root: String

  init(of thread: TracedThread) {
    root = "/proc/\(thread.identifier)/root"
    parts = ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false)
      .filter { $0.isExecutable && $0.path.hasPrefix("/") }
  }

  func part(at address: Int) -> Mapping? { parts.first { $0.addresses.contains(address) } }

  func open(_ part: Mapping) -> Descriptor? { Descriptor.open(root + part.path, flags: O_RDONLY) }

  func reading<Value>(_ part: Mapping, work: (CodeFile) -> Value?) -> Value? {
    open(part).flatMap { CodeFile.reading($0, work: work) } ?? nil
  }

  /// The address of a symbol that one of the files exports whose names begin in these ways.
  func address(of symbol: String, inFiles names: [String]) -> Int? {
    for part in parts where names.contains(where: part.path.fileName.hasPrefix) {
      let address: Int? = reading(part) { file in
        file.address(ofExport: symbol).flatMap { own in part.bias(of: file).map { $0 &+ own } }
      }
      if let address { return address }
    }
    return nil
  }
}

extension Mapping {
  /// What the loader has added to the addresses of the file whose code this maps.
  func bias(of file: CodeFile) -> Int? {
    guard let first = file.code.first?.lowerBound, let start = file.address(of: first) else {
      return nil
    }
    return addresses.lowerBound - offset + first &- start
  }
}
#endif
