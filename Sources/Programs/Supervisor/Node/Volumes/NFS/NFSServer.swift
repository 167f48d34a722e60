#if os(Linux)
/// The state of a volume that a node serves by NFS.
///
/// Only the round trips of the protocol cross the simulated network, whose faults delay and block the calls. A call
/// takes effect when its answer has come.
final class NFSServer {
  static let port: UInt16 = 2_049

  let node: Int
  let export: VolumeExport
  let locks: NFSLocks
  let copies: NFSCopies = NFSCopies()

  init(_ export: VolumeExport, on node: Int) {
    self.node = node
    self.export = export
    locks = NFSLocks(lease: export.lease)
  }
}
#endif
