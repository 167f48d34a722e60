import Determinism
import Simulation
import Testing

/// Boxing a property changes nothing in the views of a machine's state.
struct BoxedStateTests {
  private struct Lease {
    var holder = 2
    var term = 7
  }

  private struct Inline {
    var configuration = Lease()
    var lease: Lease? = Lease()
  }

  private struct OnHeap {
    @Boxed var configuration = Lease()
    @Boxed var lease: Lease? = Lease()
  }

  @Test func `a boxed property has the leaves of an inline one`() {
    let leaves = StateTree.leaves(of: OnHeap())
    #expect(leaves.map(\.path) == [["lease", "holder"], ["lease", "term"]])
    #expect(leaves == StateTree.leaves(of: Inline()))
    #expect(Reflected.parts(of: OnHeap())?.map(\.name) == [".configuration", ".lease"])
  }
}
