import Reporting
import Determinism
import OrreryCapture
import ProtocolKit
import Simulation

/// Recognises a server's recovery that rolls a write back or cuts a log short.
///
/// It compares the bytes and offsets of writes with those of earlier writes, so it works for any file format.
struct Recovery: Mechanism {
  private typealias Write = CapturedDisk.Write

  /// A write that restores old bytes, the write that it undoes, and the write that had saved the old bytes in another
  /// file.
  private typealias Rollback = (write: Write, undone: Write, copy: Write)

  /// The sizes, in bytes, of a write that may be restoring a page.
  ///
  /// Fewer bytes may be equal by chance, and no usual page is larger.
  private static let sizes: ClosedRange<Int> = 8...65_536
  /// How many disk writes after a fault are checked for being part of a recovery, and how many before an overwrite are
  /// searched for a backup of the old bytes.
  private static let reach: Int = 256
  /// The size in bytes of the start of a log file within which a write after a restart is taken to reuse the log from
  /// its beginning, and not to cut it short.
  private static let header: Int = 256

  let story: ServerStory

  var links: [Story.Link] {
    guard let impact = story.named.first?.impact, impact.stops else { return [] }
    let ofDatum: Story.Link? = story.trail.flatMap { trail in
      guard impact.nodes.contains(trail.server), trail.datum.call.hasSucceeded,
        trail.service.lowerBound < impact.moment, !run.isAboutDuplicate, !story.failure.isLiveness
      else { return nil }
      return rollback(on: trail, after: impact) ?? resumption(on: trail, after: impact)
    }
    return [ofDatum ?? lostRollback(by: impact)].compactMap(\.self)
  }

  /// The indices of a node's first writes after a fault.
  private func followUp(of impact: Impact, in all: [Write]) -> [Int] {
    all.indices.drop { all[$0].moment < impact.moment }.prefix(Self.reach)
      .filter { all[$0].moment <= story.end }
  }

  /// The rollback that the write at an index performs; nil if that write restores nothing.
  private func rollback(at index: Int, in all: [Write]) -> Rollback? {
    let write: Write = all[index]
    let touches = { (other: Write) -> Bool in
      other.file.number == write.file.number && other.range.overlaps(write.range)
    }
    guard Self.sizes.contains(write.bytes.count),
      let undone = all[..<index].lastIndex(where: touches),
      all[undone].range == write.range, all[undone].bytes != write.bytes,
      let old = all[..<undone].last(where: touches),
      Self.contents(of: write.range, after: all[..<undone].filter(touches)) == write.bytes,
      let copy = all[..<undone].suffix(Self.reach).last(where: {
        old.moment < $0.moment && $0.file.number != write.file.number
          && $0.bytes[...].place(of: write.bytes) != nil
      })
    else { return nil }
    return (write, all[undone], copy)
  }

  /// The bytes that some writes leave in a range of a file; unwritten bytes are zero.
  private static func contents(of range: Range<Int>, after writes: [Write]) -> [UInt8] {
    range.map { offset in
      writes.last { $0.range.contains(offset) }.map { $0.bytes[offset - $0.offset] } ?? 0
    }
  }

  /// A report entry for each of the three disk writes of a rollback: saving the old bytes in another file, overwriting
  /// them, and restoring them.
  private func steps(of rollback: Rollback) -> [Step] {
    let name: String = rollback.write.file.name
    return [
      (rollback.copy.moment, "saves old bytes of \(name) in \(rollback.copy.file.name)"),
      (rollback.undone.moment, "changes them, at offset \(rollback.undone.offset) of \(name)"),
      (rollback.write.moment, "writes the old bytes back"),
    ]
  }

  /// A statement for the failure report that the restarted server rolled back the transaction which wrote the value
  /// that the violation is about; nil if it did not.
  ///
  /// It also names the lost file change that would have committed the transaction, if there is one.
  private func rollback(on trail: DatumTrail, after impact: Impact) -> Story.Link? {
    let disk: CapturedDisk = run.capture.disk(of: trail.server)
    guard
      let found = followUp(of: impact, in: disk.writes).lazy
        .compactMap({ rollback(at: $0, in: disk.writes) })
        .first(where: { trail.service.contains($0.undone.moment) })
    else { return nil }
    let commit: String? = disk.operations.last {
      $0.name == found.copy.file.name && $0.loss != nil && found.undone.moment < $0.moment
        && trail.service.contains($0.moment)
    }?.noun
    return link(
      "after its restart, \(NodeID(trail.server)) rolls back what it wrote for \(trail.datum.name)"
        + (commit.map { ". The \($0), which was lost, would have committed that" } ?? ""),
      events: steps(of: found))
  }

  /// A statement for the failure report that the restarted server resumed writing in the middle of its log, and so
  /// overwrote the value that the violation is about; nil if it did not.
  private func resumption(on trail: DatumTrail, after impact: Impact) -> Story.Link? {
    let disk: CapturedDisk = run.capture.disk(of: trail.server)
    let later: [Write] = followUp(of: impact, in: disk.writes).map { disk.writes[$0] }
    for (node, write, offset) in trail.writes where node == trail.server {
      let earlier: [Write] = disk.writes.filter {
        $0.file.number == write.file.number && $0.moment < impact.moment
      }
      // A log that was cut or reused, or that a fault has damaged, has a reason to end earlier.
      guard case .synced = write.fate, let size = Self.size(ofLog: earlier),
        let next = later.first(where: { $0.file.number == write.file.number }),
        !disk.cuts.contains(where: { $0.file == write.file.number && $0.moment < next.moment }),
        next.offset <= offset, Self.header < next.offset,
        let origin = earlier.last(where: {
          $0.offset <= next.offset && next.offset < $0.range.upperBound
        })
          ?? earlier.first(where: { next.offset < $0.offset }),
        !earlier.contains(where: { $0.isLost && $0.offset <= offset }),
        !story.earlier.contains(where: { $0.kind == .bitRot && $0.nodes.contains(node) })
      else { continue }
      let request: CapturedMessage? = run.capture.messages.first {
        $0.recipient == node && $0.received ?? run.end < origin.moment
          && origin.moment < $0.reply?.sent ?? .boot
      }
      return link(
        "after its restart, \(NodeID(node)) takes \(write.file.name) to end at offset \(next.offset) of \(size), "
          + "before \(trail.datum.name) at \(offset). No fault has damaged the bytes in between, "
          + "so its recovery rejects or skips what it wrote itself",
        events: [
          (
            origin.moment,
            "writes the bytes at that offset"
              + (request.map { ", while it serves \($0.quoted(to: QuoteLength.inSentence))" } ?? "")
          ), (next.moment, "writes over them"),
        ])
    }
    return nil
  }

  /// The size of a file after some writes; nil unless most of them extended it, as they do a log.
  private static func size(ofLog writes: [Write]) -> Int? {
    var (size, appends): (Int, Int) = (0, 0)
    for write in writes where size < write.range.upperBound {
      (size, appends) = (write.range.upperBound, appends + 1)
    }
    return appends * 2 > writes.count ? size : nil
  }

  /// The observation that a power loss undid a rollback which the server had not synced.
  private func lostRollback(by impact: Impact) -> Story.Link? {
    guard !story.failure.isLiveness else { return nil }
    for node in impact.nodes where run.isServer(node) {
      let all: [Write] = run.capture.disk(of: node).writes
      let lost: [Int] = all.indices.filter {
        guard case .lost(let moment) = all[$0].fate else { return false }
        return moment.instant == impact.moment.instant
      }
      guard let found = lost.prefix(Self.reach).lazy.compactMap({ rollback(at: $0, in: all) }).first
      else { continue }
      return link(
        "\(title(of: impact)) undoes a rollback that \(NodeID(node)) has not synced",
        events: steps(of: found))
    }
    return nil
  }
}

extension CapturedDisk.Write {
  fileprivate var isLost: Bool { if case .lost = fate { true } else { false } }
}
