#if os(Linux)
import OrreryBase
import OrreryLinux

/// Tells the compilers and launchers that a test command starts from the programs under test.
struct ProgramKind {
  /// The names of such tools, without their versions and the prefixes of their targets.
  private static let tools: Set<Substring> = Set(
    """
    make gmake ninja cmake ctest env timeout nice xargs uv go cargo rustup rustc rustdoc cc gcc g++ c++ cc1plus as \
    ar ld ld.bfd ld.gold ld.lld lld collect clang clang++ swift swiftc swift-driver swift-frontend swift-build \
    swift-test swift-package
    """.split(separator: " "))
  /// The folder of Go's compiler, linker and other tools, whose names are ordinary words.
  private static let goTools: String = "/pkg/tool/"
  private static let targetEnding: String = "-linux-gnu-"

  /// The name of the executable.
  let name: String
  /// Whether it is a compiler or a launcher, and no part of the user's project.
  let isTool: Bool

  /// Looks at the program that a thread has just executed.
  init(of thread: TracedThread, in layout: NodeLayout) {
    let path: String = FileTree.link(at: "/proc/\(thread.identifier)/exe") ?? ""
    let name: String = path.fileName
    self.name = name
    var stem: Substring =
      name.firstRange(of: Self.targetEnding).map { name[$0.upperBound...] } ?? name[...]
    while let last = stem.last, last.isNumber || "-.".contains(last) { stem.removeLast() }
    let isOwn: Bool =
      layout.isInWorkspace(path)
      || [NodePaths.scenario, NodePaths.directory].contains { path.isPath(within: $0) }
    isTool = !isOwn && (Self.tools.contains(stem) || path.firstRange(of: Self.goTools) != nil)
  }
}
#endif
