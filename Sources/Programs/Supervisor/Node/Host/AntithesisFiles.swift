import OrreryBase
package import OrreryImages
import OrreryLinux
import OrreryPlatform

/// The test templates and SDK files that a node has at the paths which the Antithesis testing platform defines.
package struct AntithesisFiles: Sendable {
  /// An executable file in a test template.
  package struct Executable: Sendable {
    package let template: String
    package let name: String
    /// Whether the file comes from the container's image; false if it is mounted, or was written on the node.
    package let isOfImage: Bool
  }

  package static let templateFolder: String = "/opt/antithesis/test/v1"
  /// The path of Antithesis's native library; an SDK that finds it reports to it, and writes no file that Orrery could
  /// read.
  package static let nativeLibrary: String = "/usr/lib/libvoidstar.so"

  package private(set) var executables: [Executable] = []
  package private(set) var hasNativeLibrary: Bool = false
  /// The name of a `.jsonl` file in the node's `/orrery/out` that holds Antithesis assertions which the supervisor has
  /// not intercepted; nil if there is none.
  package fileprivate(set) var unreadOutput: String?
}

extension AntithesisFiles {
  /// Finds the test templates and SDK files for the Antithesis testing platform in a container's image and mounts.
  ///
  /// The sources of the mounts must be absolute paths.
  package init(of image: ContainerImage?, mounting placements: [NodeLayout.Placement]) {
    self.init()
    #if os(Linux)
    let root: RootFolder? = image.map { RootFolder($0.folder) }
    let mounts: [(path: String, real: String)] = placements.map { placement in
      let path: String = "/" + placement.path.split(separator: "/").joined(separator: "/")
      return (root?.resolved(path) ?? path, MachineLinks.resolved(placement.source))
    }
    read(MountedTree(layers: [image?.folder].compactMap(\.self), mounts: mounts), over: image)
    #endif
  }

  #if os(Linux)
  fileprivate mutating func read(_ tree: MountedTree, over image: ContainerImage?) {
    hasNativeLibrary = tree.real(Self.nativeLibrary) != nil
    for template in tree.names(in: Self.templateFolder) {
      for name in tree.names(in: "\(Self.templateFolder)/\(template)") {
        let real: String? = tree.real("\(Self.templateFolder)/\(template)/\(name)")
        // A broken link counts, so that it fails in a run and is not passed over.
        guard real.flatMap(FileTree.status)?.isProgram != false else { continue }
        let isOfImage: Bool = image.map { real?.isPath(within: $0.folder) ?? true } ?? false
        executables.append(Executable(template: template, name: name, isOfImage: isOfImage))
      }
    }
  }
  #endif
}

extension ServerHost {
  /// The test templates and SDK files for the Antithesis testing platform that the node has now.
  ///
  /// They include what a setup command or an entrypoint has written.
  var antithesisFiles: AntithesisFiles {
    var found: AntithesisFiles = AntithesisFiles()
    #if os(Linux)
    guard let host = self as? Host else { return found }
    let tree: MountedTree = MountedTree(
      layers: [host.files.layer?.files, image?.folder].compactMap(\.self),
      mounts: host.mountedDisks)
    found.read(tree, over: image)
    let output: RootFolder = RootFolder(host.annex + "/out")
    found.unreadOutput = output.names(in: "/").first { name in
      name.hasSuffix(".jsonl")
        && output.lines(of: name).contains { $0.contains("\"antithesis_assert\"") }
    }
    #endif
    return found
  }
}
