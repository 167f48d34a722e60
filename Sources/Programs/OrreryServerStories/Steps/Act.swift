import OrreryCapture

/// One thing that a program has done, as a reference into the capture of its run.
struct Act {
  enum Kind {
    case read(CapturedMessage)
    case send(CapturedMessage)
    /// A change of a file or its name; a write has the bytes that it changed, unless those are all zero.
    case change(CapturedDisk.Operation, CapturedDisk.Write?)
    /// The end is nil for a sync that never ended.
    case sync(of: String, end: CapturedDisk.Operation?)
    case volume(CapturedVolumes.Event)
    case log(RunCapture.Line)
    case start
    /// The simulator's sentence on how a program has ended.
    case exit(String)
  }

  /// Its kind without the details; the raw values are the names in a bundle.
  enum Verb: String {
    case read, send, write, sync, create, resize, rename, remove, nfs, log, start, exit
  }

  let node: Int
  let moment: Moment
  let kind: Kind

  var sent: CapturedMessage? { if case .send(let message) = kind { message } else { nil } }
  var read: CapturedMessage? { if case .read(let message) = kind { message } else { nil } }
  var line: RunCapture.Line? { if case .log(let line) = kind { line } else { nil } }

  var bytes: ArraySlice<UInt8> {
    switch kind {
    case .read(let message), .send(let message): message.bytes
    case .change(_, let write): write?.bytes[...] ?? []
    default: []
    }
  }

  var verb: Verb {
    switch kind {
    case .read: .read
    case .send: .send
    case .sync: .sync
    case .volume: .nfs
    case .log: .log
    case .start: .start
    case .exit: .exit
    case .change(let operation, _):
      switch operation.kind {
      case .resize: .resize
      case .rename: .rename
      case .create: .create
      case .remove: .remove
      default: .write
      }
    }
  }

  var peer: Int? { read?.sender ?? sent?.recipient }

  var file: String? {
    switch kind {
    case .change(let operation, _): operation.name
    case .sync(let name, _): name
    case .volume(let event): event.file
    default: nil
    }
  }

  /// Where a write has gone, and where in the file its `bytes` begin.
  var written: (file: String, range: Range<Int>, offset: Int)? {
    guard case .change(let operation, let write) = kind else { return nil }
    switch operation.kind {
    case .write(let range), .store(let range):
      return (operation.name, range, write?.offset ?? range.lowerBound)
    default: return nil
    }
  }

  /// When a power loss or a failed sync has undone it.
  var loss: Moment? {
    guard case .change(let operation, let write) = kind else { return nil }
    if case .lost(let moment)? = write?.fate { return moment }
    return operation.loss?.moment
  }

  /// All that a node has done after the boot, in its order.
  static func all(of node: Int, in capture: RunCapture, messages: [CapturedMessage]) -> [Act] {
    var all: [(Moment, Kind)] = changes(of: node, in: capture)
    for message in messages {
      if message.sender == node { all.append((message.sent, .send(message))) }
      if message.recipient == node, let moment = message.received {
        all.append((moment, .read(message)))
      }
    }
    all += capture.lines.filter { $0.node == node }.map { ($0.moment, .log($0)) }
    all += capture.volumes.events.filter { $0.node == node }.map { ($0.moment, .volume($0)) }
    all += capture.states.filter { $0.node == node && $0.state == .starting }.map {
      ($0.moment, .start)
    }
    all += capture.exits.filter { $0.node == node }.map { ($0.moment, .exit($0.text)) }
    return all.filter { $0.0.event > 0 }.sorted { $0.0 < $1.0 }.map {
      Act(node: node, moment: $0, kind: $1)
    }
  }

  private static func changes(of node: Int, in capture: RunCapture) -> [(Moment, Kind)] {
    let disk: CapturedDisk = capture.disk(of: node)
    var downs: ArraySlice<Moment> = capture.states.filter { $0.node == node && $0.state == .down }
      .map(\.moment)[...]
    var (all, open, writes): ([(Moment, Kind)], [Int], ArraySlice<CapturedDisk.Write>) = (
      [], [], disk.writes[...]
    )
    // The kernel finishes the sync of a process that has ended, which is no act of a program.
    var orphans: [Int] = []
    for operation in disk.operations {
      while downs.first.map({ $0 < operation.moment }) == true {
        (orphans, open, downs) = (orphans + open, [], downs.dropFirst())
      }
      switch operation.kind {
      case .beginSync:
        open.append(all.count)
        all.append((operation.moment, .sync(of: operation.name, end: nil)))
      case .sync, .failedSync:
        let ended: Kind = .sync(of: operation.name, end: operation)
        let isOwn = { (index: Int) in
          Act(node: node, moment: all[index].0, kind: all[index].1).file == operation.name
        }
        if let place = open.firstIndex(where: isOwn) {
          all[open.remove(at: place)].1 = ended
        } else if let place = orphans.firstIndex(where: isOwn) {
          orphans.remove(at: place)
        } else {
          all.append((operation.moment, ended))
        }
      default:
        // The bytes of a write are stamped right after its operation.
        writes = writes.drop { $0.moment < operation.moment }
        let isOwn: Bool = writes.first?.moment.serial == operation.moment.serial + 1
        all.append((operation.moment, .change(operation, isOwn ? writes.first : nil)))
      }
    }
    return all
  }
}
