#if os(Linux)
/// One half of a load-linked and store-conditional pair.
///
/// The store fails after any stop, so steps must emulate both.
package struct ExclusiveAccess {
  package let address: Int
  package let size: Int
  /// What a store writes; nil for a load.
  package let stored: [UInt8]?
  /// Ends the instruction with success, given what a load has read.
  package let finish: (inout Registers, [UInt8]) -> Void
}
#endif
