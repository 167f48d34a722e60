import Checking
import Determinism
import Exploration
import Histories
import ProtocolKit
import Simulation

/// The way of lost, duplicated or reordered data through a run: its write, its acknowledgement, and what became of it.
///
/// Such an anomaly comes to light long after it happened, so the last events of the run say nothing about it.
struct DataTrail {
  /// The most events that are shown for their notes.
  private static let mostEvents: Int = 14
  /// A subject in more notes than this, such as a hot key, counts only if there is no other.
  private static let mostMentions: Int = 60

  /// The places of its events in the record, in ascending order; empty if the finding is about something else.
  private(set) var places: [Int] = []

  init(_ record: RunRecord) {
    guard let evidence = record.evidence, evidence.followsData else { return }
    let events = record.recorder.events
    let known = events.indices.prefix { place in
      evidence.instant.map { events[place].instant <= $0 } ?? true
    }
    let notes = known.flatMap { place in events[place].sentences.map { (place, $0) } }
    let operations = record.toldOperations
    let asked = known.filter { events[$0].isAbout(operations) }
    let mentions = Self.mentions(of: evidence.detail.subjects, in: notes, since: asked.first ?? 0)
    let isLoss = record.outcome.finding?.property == DataAnomaly.loss.property
    let data = evidence.detail.subjects.first { $0.kind != "node" }
    let begin = Self.begin(of: mentions, about: data)
    let end = isLoss ? Self.end(of: mentions, about: data) : nil
    // What else is followed counts from the write on, unless it was all over by then.
    let chosen = mentions.enumerated().filter { $0 == 0 || $1.count <= Self.mostMentions }
      .map { $1.filter { $0.0 <= end ?? .max } }
      .map { all in all.last?.0 ?? 0 < begin ? Array(all.suffix(1)) : all.filter { $0.0 >= begin } }
    let told = Set(Self.varied(chosen) + asked).sorted()
    // A node that held the data may have crashed with it.
    let lasts = told.filter { place in
      !told.contains { $0 > place && events[$0].node == events[place].node }
    }
    let crashes = lasts.compactMap { StoryRoots.crash(after: $0, in: events) }
    places = Set(told + crashes.filter { $0 < end ?? known.count }).sorted()
  }

  /// The notes about each subject that has any.
  ///
  /// Notes about a key name the elements of its set in words only. Those from the write on stand for
  /// the element, and the key's others are left out.
  private static func mentions(
    of subjects: [Subject], in notes: [(Int, Sentence)], since write: Int
  )
    -> [[(Int, Sentence)]]
  {
    if let value = subjects.first(where: { $0.kind == "value" }),
      let key = subjects.first(where: { $0.kind == "key" })
    {
      let named = notes.filter { place, note in
        place >= write && note.subjects.contains(key)
          && note.text.split { " ,[]".contains($0) }.contains { $0 == value.name }
      }
      if !named.isEmpty { return [named] }
    }
    return subjects.filter { $0.kind != "node" }.map { subject in
      notes.filter { $0.1.subjects.contains(subject) || $0.1.subjects.contains(subject.dropped) }
    }.filter { !$0.isEmpty }
  }

  /// The first note about the data; a name that was dropped before that belonged to other data.
  private static func begin(of mentions: [[(Int, Sentence)]], about data: Subject?) -> Int {
    let own = mentions.first ?? []
    return (own.first { data.map($0.1.subjects.contains) ?? false } ?? own.first)?.0 ?? 0
  }

  /// The last of the first notes in a row that tell how the data is dropped, unless more is still to come.
  private static func end(of mentions: [[(Int, Sentence)]], about data: Subject?) -> Int? {
    guard let dropped = data?.dropped, let own = mentions.first else { return nil }
    let isDrop = { (note: (Int, Sentence)) in note.1.subjects.contains(dropped) }
    guard
      let end = own.drop(while: isDrop).drop(while: { !isDrop($0) }).prefix(while: isDrop).last?.0
    else {
      return nil
    }
    return mentions.allSatisfy { $0[0].0 <= end } ? end : nil
  }

  /// For each subject the first note of every kind, then the second, which shows a repetition, then the last.
  private static func varied(_ mentions: [[(Int, Sentence)]]) -> [Int] {
    var rounds: [[Int]] = [[], [], []]
    for notes in mentions {
      let templates = notes.map { Highlights.template(of: $0.1.text) }
      var seen: Set<String> = []
      for template in templates where seen.insert(template).inserted {
        let alike = zip(notes, templates).filter { $1 == template }.map(\.0.0)
        rounds[0].append(alike[0])
        rounds[1] += alike.dropFirst().prefix(1)
        rounds[2] += alike.dropFirst(2).suffix(1)
      }
    }
    var taken: Set<Int> = []
    return Array(rounds.joined().filter { taken.insert($0).inserted }.prefix(mostEvents))
  }
}
