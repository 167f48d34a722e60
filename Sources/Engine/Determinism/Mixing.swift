/// Multiplies two words to twice their width and folds the halves together.
///
/// The building block of the digest and of keyed randomness: one multiplication, every input bit
/// reaches most output bits (the construction of wyhash).
@inlinable @inline(__always)
func fold(_ left: UInt64, _ right: UInt64) -> UInt64 {
  let product = left.multipliedFullWidth(by: right)
  return product.high ^ product.low
}

/// Odd constants with about as many one bits as zero bits, taken from the digits of well-known numbers.
@usableFromInline
enum MixingConstant {
  @inlinable static var goldenRatio: UInt64 { 0x9E37_79B9_7F4A_7C15 }
  @inlinable static var pi: UInt64 { 0x243F_6A88_85A3_08D3 }
  @inlinable static var euler: UInt64 { 0xB7E1_5162_8AED_2A6B }
  @inlinable static var rootTwo: UInt64 { 0x6A09_E667_F3BC_C909 }
}
