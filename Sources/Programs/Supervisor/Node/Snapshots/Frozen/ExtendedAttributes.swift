#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The extended attributes of a real file that can affect a program: its own, and overlayfs's marker of an opaque
/// folder.
struct ExtendedAttributes: Equatable {
  private var values: [[UInt8]: [UInt8]] = [:]

  init(at path: String) {
    FileName.bytes(of: path).withUnsafeBytes {
      let path: Int = Int(bitPattern: $0.baseAddress)
      for name in Self.answer(of: { RealCall.listAttributes(path, $0, $1) }).split(separator: 0)
      where !name.starts(with: "user.overlay.".utf8)
        || name.elementsEqual("user.overlay.opaque".utf8)
      {
        values[Array(name)] = (name + [0]).withUnsafeBytes { name in
          Self.answer { RealCall.getAttribute(path, Int(bitPattern: name.baseAddress), $0, $1) }
        }
      }
    }
  }

  var names: [[UInt8]] { values.keys.sorted { $0.lexicographicallyPrecedes($1) } }
  /// The attributes as a flat list in the order of their names: each name, followed by its value.
  var bytes: [[UInt8]] { names.flatMap { [$0, values[$0] ?? []] } }

  /// Returns the bytes that an xattr call gives; the call takes a buffer's address and size, and without one returns
  /// the size needed.
  private static func answer(of call: (Int, Int) -> Int) -> [UInt8] {
    guard case let size = call(0, 0), size > 0 else { return [] }
    return [UInt8](unsafeUninitializedCapacity: size) { buffer, filled in
      filled = max(0, call(Int(bitPattern: buffer.baseAddress), size))
    }
  }
}
#endif
