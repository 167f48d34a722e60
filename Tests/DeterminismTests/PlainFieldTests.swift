import Determinism
import Testing

@Suite struct PlainFieldTests {
  private func bytes(_ show: (inout ByteWriter) -> Void) -> [UInt8] {
    var writer = ByteWriter()
    show(&writer)
    return writer.bytes
  }

  @Test func `one call writes what a call for each field writes`() {
    let (number, signed): (UInt64, Int64) = (300, -4)
    let (list, missing): ([UInt64], Int64?) = ([5, 6], nil)
    let together = bytes {
      $0.visit(list.count, true)
      $0.visit(number, missing)
      $0.visit(number, signed, list)
      $0.visit(case: 3, false)
      $0.visit(case: 4, signed, Optional(number))
    }
    let apart = bytes {
      $0.visit(list.count)
      $0.visit(true)
      $0.visit(number)
      $0.visit(missing)
      $0.visit(number)
      $0.visit(signed: signed)
      $0.visit(list)
      $0.visit(case: 3)
      $0.visit(false)
      $0.visit(case: 4)
      $0.visit(signed: signed)
      $0.visit(Optional(number))
    }
    #expect(together == apart)
  }
}
