import Exploration
import Simulation
import Determinism
import Histories
import OrreryCapture
import Supervisor

/// The messages and file writes that depend on one written number, found by a twin run in which that number is another.
///
/// While both runs make the same calls at the same times, all bytes that differ come from the number, in any format.
/// That shows dependence, not containment: a checksum or a balance is marked too.
struct DyeMarks {
  /// A longer number may take a little longer to send and to write.
  private static let tolerance: Nanoseconds = .microseconds(20)

  let dye: Dye
  /// When the runs first made different calls; nothing later is marked.
  private(set) var parting: Moment?
  /// The total that the wrong read of a bank returns in the twin; nil unless it is another.
  var otherTotal: Int64?
  /// The moments of the marked sends and writes, by their serial numbers, with where a message begins in its stream.
  private var marked: Set<SIMD2<Int>> = []

  init(of dye: Dye, in run: CapturedRun, beside twin: RunCapture) {
    self.dye = dye
    var differing: [Act] = []
    for node in 0..<run.record.world.cluster.nodeCount {
      let outputs = { (capture: RunCapture) in
        Act.all(of: node, in: capture, messages: capture.messages).filter {
          $0.sent != nil || $0.verb == .write
        }
      }
      let (own, other): ([Act], [Act]) = (outputs(run.capture), outputs(twin))
      let alike: Int = zip(own, other).prefix(while: Self.areAlike).count
      if alike < own.count { parting = min(parting ?? own[alike].moment, own[alike].moment) }
      differing += Self.differing(among: zip(own, other).prefix(alike))
    }
    marked = Set(differing.filter { act in parting.map { act.moment < $0 } != false }.map(Self.key))
  }

  var isEmpty: Bool { marked.isEmpty }

  func has(_ act: Act) -> Bool { marked.contains(Self.key(of: act)) }

  /// The acts whose bytes differ from their twins'.
  ///
  /// A write is recorded with only the bytes that it has changed, which depend on what was there. So over dyed bytes,
  /// only those count that both runs have changed.
  private static func differing(among pairs: some Sequence<(Act, Act)>) -> [Act] {
    var (all, dyed): ([Act], [String: [Range<Int>]]) = ([], [:])
    for (own, other) in pairs where own.bytes != other.bytes {
      if let (file, range, offset) = own.written, let (_, _, otherOffset) = other.written {
        let shared = zip(
          own.bytes.dropFirst(max(0, otherOffset - offset)),
          other.bytes.dropFirst(max(0, offset - otherOffset)))
        if dyed[file]?.contains(where: range.overlaps) == true, shared.allSatisfy(==) { continue }
        if dyed[file]?.contains(range) != true { dyed[file, default: []].append(range) }
      }
      all.append(own)
    }
    return all
  }

  private static func key(of act: Act) -> SIMD2<Int> {
    SIMD2((act.read?.sent ?? act.moment).serial, (act.read ?? act.sent)?.bytes.startIndex ?? 0)
  }

  private static func areAlike(_ one: Act, _ other: Act) -> Bool {
    one.peer == other.peer && one.file == other.file
      && abs(one.moment.time - other.moment.time) <= tolerance.count
  }
}
