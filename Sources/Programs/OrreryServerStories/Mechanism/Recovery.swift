import Determinism
import OrreryCapture
import ProtocolKit
import Simulation

/// What the writes of a recovery mean, by the bytes and offsets of earlier writes, and so for any file format.
struct Recovery: Mechanism {
  private typealias Write = CapturedDisk.Write

  /// A write that puts back what another had replaced, and the copy that had been made of that in another file.
  private typealias Rollback = (write: Write, undone: Write, copy: Write)

  /// Fewer bytes may be equal by chance, and more are no page.
  private static let sizes: ClosedRange<Int> = 8...65_536
  /// How many writes are examined, and how far before a write its copy may be.
  private static let reach: Int = 256
  /// A log that is reused begins within so many bytes.
  private static let header: Int = 256

  let story: ServerStory

  var links: [Story.Link] {
    guard let impact = story.named.first?.impact, impact.stops else { return [] }
    let ofDatum: Story.Link? = story.trail.flatMap { trail in
      guard impact.nodes.contains(trail.server), trail.datum.call.hasSucceeded,
        trail.service.lowerBound < impact.moment, !run.isAboutDuplicate, !story.failure.isSilence
      else { return nil }
      return rollback(on: trail, after: impact) ?? resumption(on: trail, after: impact)
    }
    return [ofDatum ?? lostRollback(by: impact)].compactMap(\.self)
  }

  /// The places of a node's first writes after a fault.
  private func sequel(of impact: Impact, in all: [Write]) -> [Int] {
    all.indices.drop { all[$0].moment < impact.moment }.prefix(Self.reach)
      .filter { all[$0].moment <= story.end }
  }

  private func rollback(at place: Int, in all: [Write]) -> Rollback? {
    let write: Write = all[place]
    let touches = { (other: Write) -> Bool in
      other.file.number == write.file.number && other.range.overlaps(write.range)
    }
    guard Self.sizes.contains(write.bytes.count),
      let undone = all[..<place].lastIndex(where: touches),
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

  private static func contents(of range: Range<Int>, after writes: [Write]) -> [UInt8] {
    range.map { offset in
      writes.last { $0.range.contains(offset) }.map { $0.bytes[offset - $0.offset] } ?? 0
    }
  }

  private func steps(of rollback: Rollback) -> [Step] {
    let name: String = rollback.write.file.name
    return [
      (rollback.copy.moment, "saves old bytes of \(name) in \(rollback.copy.file.name)"),
      (rollback.undone.moment, "changes them, at offset \(rollback.undone.offset) of \(name)"),
      (rollback.write.moment, "writes the old bytes back"),
    ]
  }

  /// That the server undid the datum's transaction, and the lost change that would have prevented that.
  private func rollback(on trail: DatumTrail, after impact: Impact) -> Story.Link? {
    let disk: CapturedDisk = run.capture.disk(of: trail.server)
    guard
      let found = sequel(of: impact, in: disk.writes).lazy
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

  /// That the server went on in the middle of a log, before the datum.
  private func resumption(on trail: DatumTrail, after impact: Impact) -> Story.Link? {
    let disk: CapturedDisk = run.capture.disk(of: trail.server)
    let later: [Write] = sequel(of: impact, in: disk.writes).map { disk.writes[$0] }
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
              + (request.map { ", while it serves \($0.quoted(to: 60))" } ?? "")
          ), (next.moment, "writes over them"),
        ])
    }
    return nil
  }

  /// Nil unless most of the writes to a file have extended it.
  private static func size(ofLog writes: [Write]) -> Int? {
    var (size, appends): (Int, Int) = (0, 0)
    for write in writes where size < write.range.upperBound {
      (size, appends) = (write.range.upperBound, appends + 1)
    }
    return appends * 2 > writes.count ? size : nil
  }

  /// That the writes which a power loss took were a rollback.
  private func lostRollback(by impact: Impact) -> Story.Link? {
    guard !story.failure.isSilence else { return nil }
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
