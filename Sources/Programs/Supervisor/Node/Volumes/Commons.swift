#if os(Linux)
import OrreryDisk
import OrreryTCP

/// What the nodes of one run share besides the simulated network: volumes, and in some cases a loopback interface.
///
/// Only one node runs at a time, so each can change it directly.
final class Commons {
  private struct Member { weak var host: Host? }

  /// The counter that gives the changes to all nodes' simulated disks one common order; nil unless nodes share volumes.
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

  /// Registers a node's simulated machine, unless it is registered already; nodes must be added in the order of their
  /// indices.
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

/// A shared volume as one node mounts it.
struct VolumeMount {
  let volume: SharedVolume
  let path: String
  /// The node's NFS client for the volume; nil unless the volume comes by NFS.
  let client: NFSClient?
}

/// The messages and wake-ups that wait to pass between one node and the others with which it shares volumes or a
/// loopback.
struct CommonsLinks {
  /// The segments that have come from nodes which share this one's network namespace.
  var inbox: [Segment] = []
  /// The answers that this node's NFS server has yet to send.
  var outbox: [Segment] = []
  var alerted: [Int] = []
  var deeds: [String] = []
  /// The virtual time, in nanoseconds, at which the node's programs that wait on a shared volume, as for a lock, next
  /// check whether they can go on.
  var nextPoll: RawInstant = 0
}
#endif
