import Reporting
import OrreryCapture
import ProtocolKit

/// Reports how nodes interfered on a shared volume: a lost lock, an overwritten file, or a stale answer of NFS.
struct SharedFiles: Mechanism {
  /// How many examples the failure report lists of a node's writes after it lost an NFS lock, or of stale answers from
  /// NFS caches.
  private static let mostExamples: Int = 3
  /// How many writes the failure report lists for the node that took over an NFS lock which another node had lost.
  private static let writesOfNewHolder: Int = 2

  typealias Operation = CapturedDisk.Operation

  let story: ServerStory

  var links: [Story.Link] { [lostLock, overwrite, staleAnswers].compactMap(\.self) }

  /// The recorded file lock events and stale NFS cache answers on volumes that nodes share, until the violation showed.
  private var events: [CapturedVolumes.Event] {
    run.capture.volumes.events.filter { $0.moment <= story.end }
  }

  /// A node's changes of shared volumes between two moments.
  private func changes(of node: Int, after start: Moment, before end: Moment) -> [Operation] {
    run.capture.disk(of: node).operations.filter {
      start < $0.moment && $0.moment < end && $0.noun != nil && run.capture.volumes.has($0.name)
    }
  }

  /// The failure report's entries for some file operations of a node, with consecutive operations on one file merged.
  private func steps(of operations: [Operation], on node: Int) -> [Step] {
    FileActivity.all(in: operations[...]).map { ($0.moment, "\(NodeID(node)) \($0.words)") }
  }

  /// The observation that a node lost an NFS lock and went on writing.
  ///
  /// Of several such losses it reports the first after the main suspected fault, or else the last before it.
  private var lostLock: Story.Link? {
    let all: [CapturedVolumes.Event] = events
    let turn: Moment = story.named.first?.impact.moment ?? story.end
    let losses: [CapturedVolumes.Event] = all.filter { $0.kind == .lostLock }
    for loss in losses.filter({ turn < $0.moment }) + losses.filter({ $0.moment < turn }).reversed()
    {
      let locks: [CapturedVolumes.Event] = all.filter { $0.kind == .lock && $0.file == loss.file }
      let renewal: Moment? = locks.first { $0.node == loss.node && loss.moment < $0.moment }?.moment
      let late: [Operation] = changes(
        of: loss.node, after: loss.moment, before: renewal ?? story.end)
      guard let last = late.last, let successor = locks.first(where: { loss.moment < $0.moment })
      else {
        continue
      }
      let own: [Step] = locks.filter { $0.node == loss.node && $0.moment < loss.moment }.suffix(1)
        .map { ($0.moment, "\(NodeID(loss.node)) takes the lock") }
      let others: [Step] = steps(
        of: changes(of: successor.node, after: successor.moment, before: last.moment),
        on: successor.node)
      return link(
        "\(NodeID(loss.node)) loses its lock on \(loss.file) when its NFS lease expires, is not told, "
          + "and goes on writing",
        events: own + [(successor.moment, "\(NodeID(successor.node)) TAKES THE LOCK")]
          + others.suffix(Self.writesOfNewHolder)
          + steps(of: late, on: loss.node).prefix(Self.mostExamples))
    }
    return nil
  }

  /// The observation that another node overwrote or replaced the file with the value that the violation is about.
  ///
  /// The file is followed through its renames.
  private var overwrite: Story.Link? {
    guard let trail = story.trail,
      let (node, write, offset) = trail.writes.first(where: {
        run.capture.volumes.has($0.write.file.name)
      }),
      !trail.isByTime.disk
    else { return nil }
    var (name, since): (String, Moment) = (write.file.name, write.moment)
    for operation in changes(of: node, after: since, before: story.end)
    where operation.kind == .rename(from: name) {
      (name, since) = (operation.name, operation.moment)
    }
    let rivals: [(node: Int, operation: Operation)] = run.requests.indices.filter { $0 != node }
      .compactMap { other in
        changes(of: other, after: since, before: story.end).first {
          $0.name == name && $0.replaces(offset)
        }
        .map { (other, $0) }
      }
    // A node that has read the file may well write the datum again.
    guard let (rival, operation) = rivals.min(by: { $0.operation.moment < $1.operation.moment }),
      !run.capture.disk(of: rival).writes.contains(where: {
        write.moment < $0.moment && $0.moment < story.end
          && trail.datum.index(in: $0.bytes[...]) != nil
      })
    else { return nil }
    return link(
      "\(NodeID(rival)) replaces what \(NodeID(node)) has stored, and none of its own writes shows \(trail.datum.name)",
      events: [(since, "\(NodeID(node)) has put \(trail.datum.name) into \(name)")]
        + steps(of: [operation], on: rival))
  }

  /// The observation that NFS caches gave stale answers in the reported part of the run, with the last such answers.
  ///
  /// They may be harmless.
  private var staleAnswers: Story.Link? {
    let stale: [CapturedVolumes.Event] = events.filter {
      [.staleName, .staleFile].contains($0.kind) && story.span.lowerBound <= $0.moment
    }
    let latest: [Step] = stale.reversed().grouped { "\($0.node) \($0.file)" }.prefix(
      Self.mostExamples
    ).map {
      group in
      let (kind, node, file, moment) = group[0]
      let action: String =
        kind == .staleName
        ? "is told that \(file) is missing, although it exists" : "sees an old version of \(file)"
      return (moment, "\(NodeID(node)) \(action)")
    }
    return latest.isEmpty ? nil : link("The caches of NFS give stale answers", events: latest)
  }
}

extension CapturedDisk.Operation {
  /// Whether this operation destroys the byte that its file had at an offset.
  fileprivate func replaces(_ offset: Int) -> Bool {
    switch kind {
    case .rename, .remove: true
    case .resize(_, let new): new <= offset
    default: range?.contains(offset) == true
    }
  }
}
