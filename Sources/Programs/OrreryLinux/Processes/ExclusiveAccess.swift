#if os(Linux)
/// One half of a load-linked and store-conditional pair of instructions.
///
/// The store fails after any ptrace stop, so single-stepping must emulate both.
package struct ExclusiveAccess {
  package let address: Int
  package let size: Int
  /// What a store writes; nil for a load.
  package let stored: [UInt8]?
  /// Updates the registers as the instruction would on success, given the bytes that a load has read.
  package let finish: (inout Registers, [UInt8]) -> Void
}
#endif
