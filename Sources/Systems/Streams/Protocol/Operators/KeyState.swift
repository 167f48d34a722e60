import Determinism
import LogBroker
import ProtocolKit

/// A window that may still fire.
struct OpenWindow: Hashable, Sendable {
  var start: Int64
  var end: Int64
  var events: [EventRecord] = []
  /// Whether its present content has been emitted.
  var hasFired: Bool = false
}

/// What the keyed operator keeps for one key.
struct KeyState: Hashable, Sendable {
  let key: UInt64
  var windows: [OpenWindow] = []
  /// The events that a join or a sliding window may still need.
  var buffered: [EventRecord] = []
  /// How often the row of a table-table join has changed.
  var revision: Int = 0

  var isEmpty: Bool { windows.isEmpty && buffered.isEmpty }
}

/// The functions of the keyed operator; they change one key's state, and return what is to be emitted.
struct KeyedFunction: Sendable {
  let job: JobOptions
  let defects: StreamDefects

  var size: Int64 { job.size.milliseconds }
  var lateness: Int64 { job.allowedLateness.milliseconds }
  /// How far behind its end an event still joins a window, which has to wait that much longer.
  var reach: Int64 { job.touchingSessions == .merge ? 1 : 0 }

  /// Takes in an event at a watermark.
  func process(_ event: EventRecord, at watermark: Watermark, in state: inout KeyState)
    -> [StreamOutput]
  {
    // A fixed window decides for itself, and a table has no event time.
    let isLate = event.time + lateness < watermark.time
    let late = [StreamOutput(.late(event.id, start: 0), key: event.key, of: [event])]
    switch job.operator {
    case .tumbling, .hopping: return assign(event, at: watermark, in: &state)
    case .session: return isLate ? late : mergeSession(of: event, at: watermark, in: &state)
    case .sliding: return isLate ? late : slide(to: event, in: &state)
    case .streamStream: return isLate ? late : pair(event, in: &state)
    case .streamTable:
      if !isLate { state.buffered.append(event) }
      return isLate ? late : []
    case .tableTable: return [updateRow(with: event, in: &state)]
    }
  }

  /// Fires what a watermark completes, and drops what no event on time can change.
  func advance(to watermark: Watermark, in state: inout KeyState) -> [StreamOutput] {
    switch job.operator {
    case .tumbling, .hopping, .session: return fire(at: watermark, in: &state)
    case .sliding: return fireSliding(at: watermark, in: &state)
    case .streamStream:
      state.buffered.removeAll { $0.time + size < watermark.time }
      return []
    case .streamTable: return enrich(at: watermark, in: &state)
    case .tableTable: return []
    }
  }
}

extension OpenWindow: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(start, end, events)
    visitor.visit(hasFired)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      start: try reader.readSigned(), end: try reader.readSigned(), events: try reader.readList(),
      hasFired: try reader.readFlag())
  }
}

extension KeyState: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, windows)
    visitor.visit(buffered, revision)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      key: try reader.readNumber(), windows: try reader.readList(), buffered: try reader.readList(),
      revision: try reader.readInt())
  }
}
