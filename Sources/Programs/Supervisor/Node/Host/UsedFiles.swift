#if os(Linux)
import OrreryLinux

/// Which files a node has opened or renamed, so that one of the user's is not taken for the run's under a new name.
struct UsedFiles {
  /// The files in the layer that a node with a workspace has opened; they have the same paths on the machine.
  private(set) var opened: Set<String> = []
  /// The first name of each file in the layer that has got another, by that other name.
  private var firstNames: [String: String] = [:]

  mutating func noteOpening(_ location: Location, in layout: NodeLayout) {
    if layout.workspace != nil, let path = location.layerPath { opened.insert(path) }
  }

  /// Notes a rename or a hard link.
  mutating func note(_ source: Location, named target: Location) {
    guard let old = source.layerPath, let new = target.layerPath else { return }
    firstNames[new] = firstName(of: old)
  }

  func firstName(of path: String) -> String { firstNames[path] ?? path }
}
#endif
