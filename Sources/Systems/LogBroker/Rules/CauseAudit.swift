import Determinism
import ProtocolKit

/// Finds out which setting is behind a record that never takes effect, or does so twice.
///
/// The history shows that it happened; only what the group did with the record shows why.
struct CauseAudit: Sendable {
  /// What the group did with a record.
  private struct Fate: Sendable {
    /// Where a consumer first read it.
    var place: (partition: PartitionID, offset: Offset)?
    var isSkipped: Bool = false
    /// Whether the log holds it at another offset too.
    var isWrittenTwice: Bool = false
    var effects: Int = 0
    /// The committed offset from which a consumer began before the record's second effect.
    var resumption: GroupOffset?
  }

  private let consumers: ConsumerConfiguration
  private var fates: ChunkedMap<Int64, Fate> = ChunkedMap()
  /// The committed offsets from which consumers have begun, in order of time.
  private var resumptions: SortedMap<PartitionID, [GroupOffset]> = SortedMap()

  /// Nil where the settings allow neither.
  init?(_ consumers: ConsumerConfiguration) {
    guard consumers.sink != nil, !consumers.skipsNothing || !consumers.repeatsNothing else {
      return nil
    }
    self.consumers = consumers
  }

  mutating func observe(_ deed: LogObservation, by node: NodeID) {
    if case .consumer(.tookEffect(let request, _)) = deed { countEffect(of: request.intent) }
    guard consumers.consumers.contains(node) else { return }
    if case .consumer(.begins(let offset, _)) = deed {
      resumptions[offset.partition, default: []].append(offset)
    } else if case .consumer(.skips(let items)) = deed {
      for item in items { fates[item.record.intent, default: Fate()].isSkipped = true }
    } else if case .read(let partition, _, let items, _) = deed {
      for item in items {
        var fate = fates[item.record.intent] ?? Fate()
        if let place = fate.place, place.offset != item.offset { fate.isWrittenTwice = true }
        fate.place = fate.place ?? (partition, item.offset)
        fates[item.record.intent] = fate
      }
    }
  }

  mutating func countEffect(of intent: Int64) {
    var fate = fates[intent] ?? Fate()
    fate.effects += 1
    if fate.effects == 2, let place = fate.place {
      fate.resumption = resumptions[place.partition]?.last
    }
    fates[intent] = fate
  }

  var caveats: Caveats {
    var caveats = Caveats()
    for (intent, fate) in fates where fate.effects != 1 {
      let record = [Subject("value", name: intent)]
      if fate.effects > 1 {
        let setting = (fate.isWrittenTwice ? consumers.logRepeats : nil) ?? consumers.repeatWaiver
        caveats.attribute(
          .duplication, of: record, to: setting, following: Self.subjects(of: fate.resumption))
      } else if fate.isSkipped {
        caveats.attribute(.loss, of: record, to: ConsumerConfiguration.resetWaiver)
      } else if let place = fate.place, consumers.options.commit == .beforeProcessing {
        let passing = resumptions[place.partition]?.first { $0.next > place.offset }
        caveats.attribute(
          .loss, of: record, to: ConsumerConfiguration.commitWaiver,
          following: Self.subjects(of: passing))
      }
    }
    // The rules of brokers report what an election loses.
    if let setting = LogJudges.either(consumers.logLosses.filter { $0 != consumers.elections }) {
      caveats.attribute(.loss, to: setting)
    }
    return caveats
  }

  private static func subjects(of offset: GroupOffset?) -> [Subject] {
    offset?.inWords.subjects.filter { $0.kind == "committed offset" } ?? []
  }
}
