import OrreryCapture

/// Compares the writes that a fault has hit with those of the same test in the run without faults.
///
/// Only the stores whose protocols say what a write does are judged, and only writes that a transaction has committed.
extension TestTraffic {
  private var hitWrites: [Int] {
    troubles.filter { exchanges[$0].isWrite && exchanges[$0].request?.isOfStore == true }
  }

  /// Says which write that is not idempotent has taken effect more often than without faults; nil if none has.
  var repeatedWrite: String? {
    for hit in hitWrites.map({ exchanges[$0] }) where hit.isApplied && !replaces(hit) {
      for write in [hit] + hit.committed.map(recorded)
      where write.request?.meaning.effect == .accumulates {
        let applied: [Exchange] = exchanges.filter { $0.shape == write.shape && $0.isApplied }
        guard let usual = calmCount(of: write.shape), usual > 0, applied.count > usual,
          applied.contains(where: { $0.sent.time > hit.sent.time && isRepetition($0, of: write) })
        else { continue }
        let count: String = applied.count == 2 ? "twice" : "\(applied.count) times"
        return
          "\(words(for: write)) was applied \(count), and \(usual == 1 ? "once" : "\(usual) times") without faults"
      }
    }
    return nil
  }

  /// Whether a later write of the same shape is a retry, which may have new values but has the same verb and key.
  ///
  /// A worker's must be the same throughout, since it may also be doing the work of an earlier test.
  private func isRepetition(_ later: Exchange, of write: Exchange) -> Bool {
    let isOfWorker: Bool = !isOwn(write) && !isCalled(write.link.caller)
    let start = { (exchange: Exchange) in
      exchange.request?.text.split(separator: " ").prefix(isOfWorker ? .max : 2)
    }
    return start(later) == start(write)
  }

  /// Whether a pipeline or a transaction first deletes, so that it may add the same again to no effect.
  private func replaces(_ write: Exchange) -> Bool {
    let first: Substring? = (write.committed.first.map(recorded) ?? write).request?.shape.prefix(
      while: \.isLetter)
    return ["DEL", "UNLINK", "DELETE", "TRUNCATE"].contains(first?.uppercased())
  }

  /// Says which write has failed without effect and was never sent again; nil if none has.
  var lostWrite: String? {
    for hit in hitWrites.map({ exchanges[$0] }) where !hit.isApplied && hit.end?.how == .cutOff {
      guard let usual = calmCount(of: hit.shape), attempts(of: hit.shape) <= usual else { continue }
      let write: Exchange = hit.committed.first.map(recorded) ?? hit
      let isHalf: Bool = exchanges.contains {
        $0.isWrite && $0.isApplied && $0.link.caller == hit.link.caller
          && $0.sent.place == hit.sent.place
      }
      let others: String = isHalf ? " while other writes did" : ""
      return "it passed although \(words(for: write)) took no effect\(others)"
    }
    return nil
  }

  private func words(for write: Exchange) -> String { "`\(write.request?.shape ?? "")`" }
}
