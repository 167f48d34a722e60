#if os(Linux)
import OrreryLinux

extension Pointer: CallArgument {
  init(register: Int) { self.init(register) }
}

/// Reading and writing the memory of a thread.
extension TracedThread {
  /// The value at an address; nil if that is not readable.
  func read<Value>(_ pointer: Pointer<Value>) -> Value? {
    guard !pointer.isNull else { return nil }
    return withUnsafeTemporaryAllocation(of: Value.self, capacity: 1) { buffer in
      let bytes = UnsafeRawBufferPointer(start: buffer.baseAddress, count: MemoryLayout<Value>.size)
      return transfer(bytes, at: pointer.address, by: .readMemory) ? buffer[0] : nil
    }
  }

  /// Reads consecutive values; nil unless all are readable.
  func read<Value>(_ count: Int, at pointer: Pointer<Value>) -> [Value]? {
    let values = [Value](unsafeUninitializedCapacity: count) { buffer, filled in
      let bytes = UnsafeRawBufferPointer(
        start: buffer.baseAddress, count: count * MemoryLayout<Value>.stride)
      filled = transfer(bytes, at: pointer.address, by: .readMemory) ? count : 0
    }
    return values.count == count ? values : nil
  }

  /// The bytes of a C string, up to the length of a path; nil if it is not readable.
  func text(at pointer: Pointer<UInt8>) -> [UInt8]? {
    var bytes: [UInt8] = []
    while bytes.count < 4_096 {
      // No part crosses the end of a page.
      let next: Pointer<UInt8> = pointer.advanced(by: bytes.count)
      guard let part = read(256 - (next.address & 255), at: next) else { return nil }
      bytes += part.prefix { $0 != 0 }
      if part.contains(0) { return bytes }
    }
    return nil
  }

  /// Reads a C string as a path, keeping bytes that are no UTF-8 as `FileName` does; nil if it is not readable.
  func string(at pointer: Pointer<UInt8>) -> String? {
    text(at: pointer).map { FileName.text(of: $0) }
  }

  /// Writes a value; false if the address is not writable.
  @discardableResult
  func write<Value>(_ value: Value, to pointer: Pointer<Value>) -> Bool {
    !pointer.isNull
      && withUnsafeBytes(of: value) { transfer($0, at: pointer.address, by: .writeMemory) }
  }

  /// Writes consecutive values; false unless all are written.
  @discardableResult
  func write<Value>(all values: [Value], to pointer: Pointer<Value>) -> Bool {
    values.withUnsafeBytes { transfer($0, at: pointer.address, by: .writeMemory) }
  }

  private func transfer(_ bytes: UnsafeRawBufferPointer, at address: Int, by call: RealCall) -> Bool
  {
    guard !bytes.isEmpty else { return true }
    let local = IOVector(base: Pointer(Int(bitPattern: bytes.baseAddress)), length: bytes.count)
    let remote = IOVector(base: Pointer(address), length: bytes.count)
    return withUnsafePointer(to: local) { local in
      withUnsafePointer(to: remote) { remote in
        call(Int(identifier), Int(bitPattern: local), 1, Int(bitPattern: remote), 1) == bytes.count
      }
    }
  }

  /// Decodes the machine instruction at an address, even if readable memory ends right after it; nil if it cannot be
  /// read or decoded.
  func instruction(at address: Int) -> Instruction? {
    let code: [UInt8]? =
      read(Instruction.greatestLength, at: Pointer(address))
      ?? read(4_096 - address & 4_095, at: Pointer(address))
    return code.flatMap { Instruction($0) }
  }

  /// Overwrites an aligned value in the process's code through ptrace, which works although that memory is not
  /// writable.
  func overwriteCode<Unit: FixedWidthInteger & UnsignedInteger>(with unit: Unit, at address: Int) {
    guard let word: Int = read(Pointer(address & ~7)) else { return }
    let shift: Int = 8 * (address & 7)
    trace(
      .pokeText, address: address & ~7, data: word & ~(Int(Unit.max) << shift) | Int(unit) << shift)
  }
}
#endif
