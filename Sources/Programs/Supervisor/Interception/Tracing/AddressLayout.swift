#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Lays out the address space of a process that has just called exec, with randomisation that comes from the seed.
///
/// The kernel's own randomisation is off, but its layout still varies with its version. All addresses stay in the
/// ranges that Linux's randomisation uses, on which the sanitizers rely.
struct AddressLayout {
  private enum Part: UInt64 {
    case program, heap, stack, smallMappings, largeMappings
  }

  /// The ELF type `ET_DYN` of a position-independent program, and the `prctl` arguments `PR_SET_MM` and
  /// `PR_SET_MM_MAP`.
  private static let (movable, setMemory, setBounds): (UInt16, Int, Int) = (3, 35, 14)

  private let inject: ExecInjector
  private let draw: Draw
  /// The process's mappings as exec has left them.
  private let mappings: [Mapping]
  private let program: [Range<Int>]
  private let loader: [Range<Int>]
  /// The number of bytes by which the executable's mappings have been moved from where exec put them.
  private var distance: Int = 0

  init(of mappings: [Mapping], stack: InitialStack, draw: Draw, by inject: ExecInjector) {
    (self.mappings, self.draw, self.inject) = (mappings, draw, inject)
    program = Self.segments(ofFileAt: stack.values[.entry] ?? 0, among: mappings)
    loader = Self.segments(ofFileAt: stack.values[.loader] ?? 0, among: mappings)
  }

  /// The seeded number of unused bytes between the strings on the initial stack and the pointers to them.
  var stackGap: Int { offset(of: .stack, below: 8 << 10, step: 16) }

  var largeMappings: LargeMappings {
    LargeMappings(
      top: Architecture.largeMappingBase
        - offset(of: .largeMappings, below: Architecture.addressSpread))
  }

  /// Moves a position-independent program to a seeded address, before anything has relocated it.
  mutating func moveProgram(notingIn stack: inout InitialStack) {
    guard let start = program.first?.lowerBound, let headers = stack.values[.headers],
      inject.thread.read(Pointer<UInt16>(start + 16)) == Self.movable,
      let words: [Int] = inject.thread.read(
        7 * (stack.values[.headerCount] ?? 0), at: Pointer(headers))
    else { return }
    // The last of a program header's seven words is its alignment.
    let asked: [Int] = stride(from: 6, to: words.count, by: 7).map { words[$0] }
    let sound: [Int] = asked.filter { (size: Int) in size.nonzeroBitCount == 1 && size <= 1 << 30 }
    let alignment: Int = sound.reduce(Machine.pageSize, max)
    let shift: Int =
      Architecture.programBase
      + offset(of: .program, below: Architecture.addressSpread, step: alignment) - start
    for part in program {
      let (target, flags): (Int, Int) = (
        part.lowerBound + shift, Linux.mayMove | Linux.movesToAddress
      )
      guard inject(.remap, part.lowerBound, part.count, part.count, flags, target) == target else {
        return
      }
      if part.contains(inject.registers.instruction) { inject.registers.jump(by: shift) }
    }
    distance = shift
    stack.values[.headers] = headers + shift
    stack.values[.entry]? += shift
  }

  /// Reserves the top of the `mmap` area down to an address derived from the seed, so that later mappings do not depend
  /// on where the kernel has put the loader and the vDSO.
  ///
  /// The reserved range counts against `RLIMIT_AS` and `RLIMIT_MEMLOCK`, so it is small.
  func reserveTop() {
    // Exec maps a static, position-independent program where it would map the loader.
    let file: [Range<Int>] = loader.isEmpty && distance != 0 ? program : loader
    let special: [Range<Int>] = mappings.filter { $0.path.hasPrefix("[v") }.map(\.addresses)
    guard let highest = (file + special).map(\.upperBound).max() else { return }
    let size: Int = (file.last?.upperBound ?? 0) - (file.first?.lowerBound ?? 0)
    let slack: Int = size < LargeMappings.leastSize ? 256 << 10 : 3 * LargeMappings.leastSize
    // A very large `RLIMIT_STACK` lowers the area.
    let top: Int =
      abs(Architecture.mappingBase - highest) < slack ? Architecture.mappingBase : highest
    var next: Int = top - size - slack - offset(of: .smallMappings, below: 4 << 20)
    let flags: Int = Int(MAP_PRIVATE | MAP_ANONYMOUS | Linux.mapsIfFree)
    for taken in (loader + special).sorted(by: { $0.lowerBound < $1.lowerBound }) + [top..<top] {
      if next < taken.lowerBound {
        inject(.map, next, taken.lowerBound - next, Int(PROT_NONE), flags, -1, 0)
      }
      next = max(next, taken.upperBound)
    }
  }

  /// Grows the process's stack down to an address by an injected call, since only the process's own access makes it
  /// grow.
  func growStack(to address: Int) {
    if !mappings.contains(where: { $0.addresses.contains(address) }) {
      inject(.getProcessor, address, 0, 0)
    }
  }

  /// Moves the heap to an address derived from the seed, and tells the real kernel the new layout for `/proc` and
  /// debuggers.
  ///
  /// `stack` must already have been written to the process's memory.
  func publish(_ stack: InitialStack) {
    let (thread, pointer): (TracedThread, Int) = (inject.thread, inject.registers.stack)
    let bounds: [Int] = ProcessFile("stat", of: thread.identifier).numbers([
      26, 27, 45, 46, 48, 49, 50, 51,
    ])
    guard let end = program.last?.upperBound, bounds.count == 8 else { return }
    let heap: Int = end + distance + Machine.pageSize + offset(of: .heap, below: 32 << 20)
    // `prctl_mm_map`: code and data; heap and stack; arguments and environment; the vector, and no new executable.
    var request: [Int] = bounds[..<4].map { $0 + distance }
    request += [heap, heap, pointer]
    request += bounds[4...]
    request.append(pointer + 8 * stack.lists.count)
    request.append(~0xffff_ffff | (8 * stack.vector.count))
    let address: Int = pointer - 8 * request.count
    growStack(to: address)
    thread.write(all: request, to: Pointer(address))
    inject(.control, Self.setMemory, Self.setBounds, address, 8 * request.count, 0)
  }

  private func offset(of part: Part, below limit: Int, step: Int = Machine.pageSize) -> Int {
    step * Int(draw.purpose(part.rawValue).below(UInt64(limit / step)))
  }

  /// The address ranges of the ELF file that is mapped at an address, including the zeroed memory that follows them.
  private static func segments(ofFileAt address: Int, among mappings: [Mapping]) -> [Range<Int>] {
    guard let path = mappings.first(where: { $0.addresses.contains(address) })?.path else {
      return []
    }
    // The vDSO may lie between two segments.
    let others: [Mapping] = mappings.filter { !$0.path.hasPrefix("[v") }
    return others.drop { $0.path != path }.prefix { [path, "", "[heap]"].contains($0.path) }.map(
      \.addresses)
  }
}
#endif
