import Determinism
import Testing

struct BoxedTests {
  private struct Owner: Hashable {
    @Boxed var numbers: [Int] = [1]
  }

  @Test func `a copy does not see later changes, and equality is that of the values`() {
    var changed = Owner()
    let copy = changed
    changed.numbers.append(2)
    #expect(copy.numbers == [1] && changed.numbers == [1, 2])
    #expect(copy == Owner() && copy != changed)
  }
}
