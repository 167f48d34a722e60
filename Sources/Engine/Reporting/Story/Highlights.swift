import Determinism
import Exploration
import ProtocolKit
import Simulation

/// The events that a story shows wherever they lie in the run, because they say most about its matter.
///
/// Notes are ranked as a search engine ranks documents, by inverse document frequency (Spärck Jones
/// 1972): a note counts more the rarer the subjects are that it shares with the violation, and the
/// rarer its kind is in the run. Mistakes happen on rare paths: recovery, truncation, expiry.
package struct Highlights {
  /// A note of the protocol, and where it stands.
  private struct Note {
    let place: Int
    let node: NodeID
    let sentence: Sentence
    /// Its words without names, numbers and plurals: equal for notes from one line of the protocol.
    let template: String
  }

  /// The most events that are shown for their subjects, and for their rarity alone.
  private static let mostOnTopic: Int = 11
  private static let mostRare: Int = 3
  /// A subject in more notes than this, such as a hot key, does not make an event worth telling.
  private static let mostMentions: Int = 40
  /// A kind of note is rare if at most one in so many notes is of it.
  private static let rarity: Int = 40
  /// How many events with one kind of note are shown.
  private static let mostAlike: Int = 3

  let topics: Topics
  private let notes: [Note]
  private let templateCounts: [String: Int]
  private let subjectCounts: [Subject: Int]

  /// Reads the notes of a run up to the last event of its story.
  init(of record: RunRecord, through last: Int) {
    let topics = Topics(of: record)
    self.topics = topics
    notes = record.recorder.events.prefix(last + 1).enumerated().flatMap { place, event in
      event.sentences.filter { !topics.isOutsideCycle($0) }.map {
        Note(place: place, node: event.actor, sentence: $0, template: Self.template(of: $0.text))
      }
    }
    templateCounts = Dictionary(notes.map { ($0.template, 1) }, uniquingKeysWith: +)
    let mentions = notes.flatMap { topics.subjects.filter($0.sentence.subjects.contains) }
    subjectCounts = Dictionary(mentions.map { ($0, 1) }, uniquingKeysWith: +)
  }

  /// The places of the events that say most about the violation's subjects.
  var onTopic: [Int] {
    // What happened to a hot key before the value in question existed is another story.
    let first = notes.first { mentions(of: $0).contains { $0 <= Self.mostMentions } }?.place ?? 0
    let scored = notes.compactMap { note -> (note: Note, score: Int)? in
      let counts = mentions(of: note)
      guard note.place >= first, let least = counts.min(),
        least <= Self.mostMentions || counts.count > 1 || isRare(template: note.template)
      else { return nil }
      return (note, counts.map(weight).reduce(0, +) + weight(count(of: note)))
    }
    return Self.varied(scored, atMost: Self.mostOnTopic)
  }

  /// The places of the latest rare events at some nodes that are not about other keys or entries.
  func rare(at nodes: [NodeID], since first: Int, besides taken: [Int]) -> [Int] {
    let found = notes.filter { note in
      note.place >= first && nodes.contains(note.node) && !taken.contains(note.place)
        && isRare(template: note.template) && !topics.isAboutOthers(note.sentence)
    }
    return Self.varied(found.map { ($0, 0) }, atMost: Self.mostRare)
  }

  /// Whether any note speaks of the violation's subjects.
  var hasTopic: Bool { !subjectCounts.isEmpty }

  /// Whether few notes of the run are of this kind.
  func isRare(_ sentence: Sentence) -> Bool { isRare(template: Self.template(of: sentence.text)) }

  /// In how many notes each subject is that this note shares with the violation.
  private func mentions(of note: Note) -> [Int] {
    topics.subjects.filter(note.sentence.subjects.contains).compactMap { subjectCounts[$0] }
  }

  private func count(of note: Note) -> Int { templateCounts[note.template] ?? 1 }

  private func isRare(template: String) -> Bool {
    (templateCounts[template] ?? 0) * Self.rarity <= notes.count
  }

  /// The information in something that so many notes have, in bits.
  private func weight(_ count: Int) -> Int {
    Int.bitWidth - (notes.count / count).leadingZeroBitCount
  }

  /// The best note of every kind, then the second best of every kind, and so on; of equals the later.
  private static func varied(_ scored: [(note: Note, score: Int)], atMost limit: Int) -> [Int] {
    var rounds = [[Int]](repeating: [], count: mostAlike)
    var seen: [String: [Int]] = [:]
    for (note, _) in scored.sorted(by: { ($0.score, $0.note.place) > ($1.score, $1.note.place) }) {
      let alike = seen[note.template] ?? []
      guard alike.count < mostAlike, !alike.contains(note.place) else { continue }
      rounds[alike.count].append(note.place)
      seen[note.template] = alike + [note.place]
    }
    var taken: Set<Int> = []
    return Array(rounds.joined().filter { taken.insert($0).inserted }.prefix(limit))
  }

  /// A text without its numbers and plural endings, which the repeats of one message share.
  package static func template(of text: String) -> String {
    let words = text.utf8.split(separator: UInt8(ascii: " ")).filter { word in
      !word.contains { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        && !word.elementsEqual("and".utf8)
    }
    let stems = words.map { $0.last == UInt8(ascii: "s") ? $0.dropLast() : $0 }
    return String(decoding: stems.joined(), as: UTF8.self)
  }
}

extension TraceEvent {
  /// The node that acts: the one to which the event happens, or the first that a fault hits.
  var actor: NodeID {
    if case .fault(let fault, _, _) = content, let victim = fault.victims.first { return victim }
    return node
  }
}
