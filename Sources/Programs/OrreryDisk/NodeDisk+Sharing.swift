#if os(Linux)
package import Determinism
import OrreryLinux

/// Numbers the changes of all disks that a story may tell of together.
package final class DiskCounter {
  var last: Int = 0

  package init() {}
}

/// A disk beside a node's own, which is a shared volume or a container's layer.
extension NodeDisk {
  /// Call before a node acts on it; `device` is the disk whose faults reach it.
  package func prepare(for own: NodeDisk, on device: NodeDisk) {
    (time, capture, observe) = (own.time, own.capture, own.observe)
    (isFull, failureDropsPages) = (device.isFull, device.failureDropsPages)
  }

  /// Call afterwards: what has happened counts as that of the node's own disk.
  package func report(to own: NodeDisk, on device: NodeDisk) {
    for disk in own === device ? [own] : [own, device] {
      disk.errors = (disk.errors.full + errors.full, disk.errors.failed + errors.failed)
    }
    own.hasChanged = own.hasChanged || hasChanged
    own.hasFailedCall = own.hasFailedCall || hasFailedCall
    own.hasOverflowed = own.hasOverflowed || hasOverflowed
    own.hasExceededCapacity = own.hasExceededCapacity || hasExceededCapacity
    own.lastOperation = lastOperation ?? own.lastOperation
    (errors, lastOperation) = ((0, 0), nil)
    (hasChanged, hasFailedCall, hasOverflowed, hasExceededCapacity) = (false, false, false, false)
  }

  package func commitNames() { journal.commit(through: sequence) }

  /// Makes a file durable, and gives it to a node, unless that has it already.
  package func hand(_ file: DataFile, to node: Int) {
    guard file.user != node else { return }
    flush(file)
    file.user = node
  }

  package func flush(_ file: DataFile) {
    findStores(in: file)
    guard file.isDirty else { return }
    writeBack(file)
    dirty.removeAll { $0 === file }
  }

  /// The dirty files that their last writer has closed.
  package var closedFiles: [DataFile] { dirty.filter { $0.writer == nil && $0.mapped == nil } }

  /// A power loss of one of its nodes, which takes only what no other can have seen.
  package func losePower(ofNode node: Int, by draw: Draw, tears: Bool) -> (
    items: [String], isTorn: Bool
  ) {
    scanMappings()
    for file in dirty where !file.mappers.subtracting([node]).isEmpty { flush(file) }
    let others: [DataFile] = dirty.filter { $0.user != node }
    let kept: (orphans: [Inode: DataFile], hasMappings: Bool) = (orphans, hasSharedMappings)
    dirty.removeAll { $0.user != node }
    let loss: (items: [String], isTorn: Bool) = losePower(by: draw, tears: tears)
    (dirty, hasSharedMappings) = (others.filter(\.isDirty), kept.hasMappings)
    orphans = kept.orphans.filter { files[$0.key] == nil }
    used += orphans.values.reduce(0) { $0 + $1.blocks.bytes }
    return loss
  }
}
#endif
