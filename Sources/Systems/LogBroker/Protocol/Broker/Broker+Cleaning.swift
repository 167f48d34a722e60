import Determinism
import ProtocolKit

/// How a broker lets go of what need not be kept: old records, replaced ones, and the journal behind them.
///
/// Nothing goes before it counts and every transaction around it has ended.
extension Broker {
  /// Deletes and compacts, and writes the journal anew when most of it is about what is gone.
  mutating func clean(_ effects: inout Effects<Message>) {
    guard configuration.cleaning.isNeeded else { return }
    for place in replicas.indices {
      if replicas[place].leadership != nil { retain(place, &effects) }
      compact(place, &effects)
    }
    shortenJournal(&effects)
  }

  /// The last stable offset: before it everything is decided.
  private func stableEnd(at place: Int) -> Offset {
    replicas[place].log.transactions.stableEnd(below: replicas[place].highWatermark)
  }

  /// Deletes whole segments that are too old or too many, as the leader; followers hear of it.
  private mutating func retain(_ place: Int, _ effects: inout Effects<Message>) {
    let options = configuration.cleaning
    // What coordinators remember is only ever compacted.
    guard options.deletes, replicas[place].partition.topic.isForApplications else { return }
    let (end, stable, now) = (replicas[place].log.end, stableEnd(at: place), effects.wallClock)
    let start = replicas[place].log.start { batch in
      batch.end <= stable
        && (now - batch.written > options.retention
          || end.number - batch.end.number >= options.retainedRecords)
    }
    guard start > replicas[place].log.start else { return }
    effects.observe(.retained(replicas[place].partition, from: start, at: now))
    begin(place, at: start, &effects)
  }

  /// Deletes everything before an offset.
  mutating func begin(_ place: Int, at start: Offset, _ effects: inout Effects<Message>) {
    let partition = replicas[place].partition
    effects.mark("log-shortened")
    effects.note(
      """
      \(id) advances the log start offset of \(partition) from \(replicas[place].log.start) \
      to \(start) and deletes the records below it
      """)
    replicas[place].log.begin(at: start)
    effects.append(BrokerRecord.begins(partition, replicas[place].log.beginning))
    showChange(at: place, &effects)
  }

  /// Begins anew where the leader's log begins: what lies between is not kept by anybody.
  mutating func restart(
    _ place: Int, from beginning: LogBeginning, _ effects: inout Effects<Message>
  ) {
    let partition = replicas[place].partition
    effects.mark("follower-restarted")
    effects.note(
      """
      \(id) discards its log of \(partition) and restarts at the leader's log start offset \
      \(beginning.offset)
      """)
    effects.append(BrokerRecord.truncated(partition, to: replicas[place].log.start))
    replicas[place].truncate(to: replicas[place].log.start)
    showChange(at: place, &effects)
    effects.append(BrokerRecord.begins(partition, beginning))
    replicas[place].restart(from: beginning)
    effects.observe(.restarted(partition, replicas[place].log.epochs, at: beginning.offset))
    showChange(at: place, &effects)
  }

  private mutating func compact(_ place: Int, _ effects: inout Effects<Message>) {
    let isForApplications = replicas[place].partition.topic.isForApplications
    switch configuration.cleaning.compaction {
    case .nowhere: return
    case .coordinators: if isForApplications { return }
    case .everywhere: break
    }
    let end = min(stableEnd(at: place), replicas[place].log.closedEnd)
    let last = replicas[place].compactions.last?.end ?? .zero
    guard end > last, replicas[place].log.isWorthCompacting(after: last, before: end) else {
      return
    }
    let partition = replicas[place].partition
    // What deletions before it delete is gone since then.
    let horizon =
      replicas[place].compactions.last {
        effects.now - $0.at > configuration.cleaning.deletionRetention
      }?.end ?? .zero
    effects.mark("log-compacted")
    effects.note("\(id) compacts \(partition) up to offset \(end)")
    replicas[place].log.compact(before: end, forgettingDeletionsBefore: horizon)
    replicas[place].compactions.append((end, effects.now))
    effects.append(
      BrokerRecord.compacted(partition, before: end, forgettingDeletionsBefore: horizon))
    effects.observe(.compacted(partition, replicas[place].log))
    showChange(at: place, &effects)
  }
}

extension Broker {
  /// Writes the journal anew; until then it has everything that was ever written.
  private mutating func shortenJournal(_ effects: inout Effects<Message>) {
    let kept = replicas.reduce(0) { $0 + $1.log.batchCount }
    let written = effects.journalEnd.count - journalBegin.count
    guard !shortening.isUnderWay, written > 4 * UInt64(kept + 64) else { return }
    effects.mark("journal-shortened")
    let old = effects.journalEnd
    effects.append(BrokerRecord.formatted(release: release))
    for replica in replicas {
      let records = replica.records
      for record in records { effects.append(record) }
      effects.observe(.rewritten(replica.partition, replica.log, as: records))
    }
    shortening.supersede(through: old, &effects)
    journalBegin = old
  }
}
