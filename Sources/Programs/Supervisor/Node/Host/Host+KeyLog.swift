import OrreryCapture
import OrreryDisk
import OrreryImages
import OrreryLinux
import OrreryPlatform

extension NodePaths {
  /// The file to which programs log their TLS keys; it is not on the simulated disk, and outlasts restarts.
  static let keyLog: String = output + "/tls-keys"
}

extension ServerRecording {
  /// Gives the capture the TLS keys that the nodes have logged; call when the run has ended.
  package func collectKeys() {
    #if os(Linux)
    for case let host as Host in hosts {
      host.collectKeys(at: host.ownKeyLogs + [NodePaths.keyLog], into: details)
    }
    #endif
  }
}

#if os(Linux)
extension Host {
  static let keyLogVariable: String = "SSLKEYLOGFILE="

  /// Notes the path in a command's `SSLKEYLOGFILE`, if the scenario or the image has set another than Orrery's.
  func noteKeyLog(of launch: Launch) {
    let entry: String? = launch.server?.environment.last { $0.hasPrefix(Self.keyLogVariable) }
    guard let name = entry?.dropFirst(Self.keyLogVariable.count) else { return }
    let path: String = (name.hasPrefix("/") ? "" : launch.directory + "/") + name
    if path != NodePaths.keyLog, !ownKeyLogs.contains(path) { ownKeyLogs.append(path) }
  }

  func collectKeys(at paths: [String], into capture: RunCapture?) {
    guard let capture else { return }
    let tree: MountedTree = MountedTree(
      layers: [files.layer?.files].compactMap(\.self),
      mounts: [(NodePaths.output, annex + "/out")] + mountedDisks)
    for real in paths.compactMap(tree.real) where FileTree.status(of: real)?.isRegular == true {
      guard let file = Descriptor.open(real, flags: O_RDONLY | O_NONBLOCK | O_NOFOLLOW) else {
        continue
      }
      capture.tls.add(keyLog: file.bytes(at: 0, count: min(file.status.st_size, 256 << 20)))
    }
  }
}
#endif
