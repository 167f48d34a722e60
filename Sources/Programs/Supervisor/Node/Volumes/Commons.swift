#if os(Linux)
import OrreryDisk
import OrreryTCP

/// What the nodes of one run share besides the network: volumes, and in some cases a loopback.
///
/// Only one node runs at a time, so each can change it directly.
final class Commons {
  private struct Member { weak var host: Host? }

  /// Nil if every node's disks are its own.
  let counter: DiskCounter?
  private(set) var volumes: [SharedVolume] = []
  private var members: [Member] = []

  init(of plan: HostPlan, in directories: WorkingDirectories) {
    let mounts: [NodeLayout.Mount] = plan.layouts.flatMap(\.shared)
    counter = mounts.isEmpty ? nil : DiskCounter()
    for mount in mounts where !volumes.contains(where: { $0.name == mount.volume }) {
      volumes.append(
        SharedVolume(mount, numbered: volumes.count + 1, of: plan, in: directories, at: self))
    }
  }

  var hosts: [Host] { members.compactMap(\.host) }

  subscript(nodeIndex: Int) -> Host? {
    members.indices.contains(nodeIndex) ? members[nodeIndex].host : nil
  }

  /// The nodes come in the order of their places.
  func add(_ host: Host) {
    if members.count == host.nodeIndex { members.append(Member(host: host)) }
  }

  func mounts(in layout: NodeLayout, seed: UInt64) -> [VolumeMount] {
    layout.shared.compactMap { mount in
      guard let volume = volumes.first(where: { $0.name == mount.volume }) else { return nil }
      return VolumeMount(
        volume: volume, path: mount.path,
        client: volume.server.map { NFSClient(of: $0, seed: seed) })
    }
  }
}

/// A shared volume as one node has it.
struct VolumeMount {
  let volume: SharedVolume
  let path: String
  /// Nil unless the volume comes by NFS.
  let client: NFSClient?
}

/// What waits to pass between a node and the others through the `Commons`.
struct CommonsLinks {
  /// The segments from the nodes that share its network.
  var inbox: [Segment] = []
  /// The answers of its NFS server.
  var outbox: [Segment] = []
  var alerted: [Int] = []
  var deeds: [String] = []
  /// When its programs next look whether another node has released what they wait for.
  var nextPoll: RawInstant = 0
}
#endif
