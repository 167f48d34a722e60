/// Chooses the one frame of a stack that a story shows; a bundle has all.
///
/// The innermost frames are mostly helpers through which every message or record passes. The function with the most
/// different callers in the run is taken for the outermost of those, and its caller is shown.
struct CallSites {
  /// By the innermost frames of a stack; only looked up.
  private var callers: [ArraySlice<String>: Set<String>] = [:]

  init(among stacks: some Sequence<[String]>) {
    for stack in Set(stacks) {
      for depth in stack.indices.dropFirst() {
        callers[stack[..<depth], default: []].insert(stack[depth])
      }
    }
  }

  func site(in stack: [String]) -> String? {
    let counts: [Int] = stack.indices.map { callers[stack[..<$0]]?.count ?? 1 }
    return counts.max().flatMap(counts.firstIndex).map { stack[$0] }
  }
}
