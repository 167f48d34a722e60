#if os(Linux)
/// An address in the memory of a supervised program, typed by the value that lies there.
///
/// Its members are inlinable, since other modules cannot specialise a `package` generic otherwise.
@usableFromInline package struct Pointer<Value: BitwiseCopyable>: BitwiseCopyable, Equatable {
  @usableFromInline package let address: Int

  @inlinable package init(_ address: Int) {
    self.address = address
  }

  @inlinable package static var null: Self { Self(0) }
  @inlinable package var isNull: Bool { address == 0 }

  /// The address of one field; that of a null pointer is null.
  @inlinable package func field<Field>(_ path: KeyPath<Value, Field>) -> Pointer<Field> {
    guard let offset = MemoryLayout.offset(of: path) else {
      preconditionFailure("only a stored property has an address")
    }
    return Pointer<Field>(isNull ? 0 : address &+ offset)
  }

  @inlinable package func advanced(by count: Int) -> Self {
    Self(address &+ count &* MemoryLayout<Value>.stride)
  }

  /// Reinterprets the address as that of another type.
  @inlinable package func cast<Other>() -> Pointer<Other> { Pointer<Other>(address) }
}

#endif
