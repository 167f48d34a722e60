import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// Finds one kind of fact in a captured run that leads from the fault to the failure.
///
/// A fact says only what was observed. Often that is an absence, which no step can show: a request that is never
/// repeated, or a sync that never comes.
protocol Mechanism {
  var story: ServerStory { get }
  /// The facts of this kind that the run shows; empty if it shows none.
  var links: [Story.Link] { get }
}

extension Mechanism {
  typealias Step = ServerStory.Step

  var run: CapturedRun { story.run }

  func time(_ moment: Moment) -> String { moment.event == 0 ? "the boot" : story.time(moment) }

  /// What to call a fault: its name in the story, or else its kind.
  func title(of impact: Impact) -> String { story.name(of: impact) ?? "a \(impact.kind)" }

  /// Makes a fact from a clause and the events that show it; with events, the text ends in a colon.
  func link(_ text: String, events: [Step] = []) -> Story.Link {
    let sentence: String = StoryWords.sentence(text)
    return Story.Link(
      text: events.isEmpty ? sentence : sentence.dropLast() + ":",
      events: events.sorted { $0.moment < $1.moment }.map {
        Story.Step(
          ns: $0.moment.instant.nanosecondsSinceStart, event: UInt64($0.moment.event), text: $0.text
        )
      })
  }
}

extension ServerStory {
  /// How many facts a story shows.
  ///
  /// Each may take ten lines, and the earlier mechanisms are the more specific.
  private static let mostLinks: Int = 4

  /// The facts of the story's mechanism; empty if the capture is incomplete, since an absence then proves nothing.
  var mechanism: [Story.Link] {
    guard run.capture.overflow == nil else { return [] }
    let contention: Contention = Contention(story: self)
    let all: [any Mechanism] = [
      SharedFiles(story: self), RequestMishaps(story: self), DatumCourse(story: self),
      ReplicaReach(story: self),
      FileDamage(story: self), Recovery(story: self),
      contention.links.isEmpty ? ClientConduct(story: self) : contention,
    ]
    return Array(all.flatMap(\.links).prefix(Self.mostLinks))
  }
}

extension CapturedMessage {
  /// The first words of the message without numbers and IDs, which messages of one kind share.
  var shape: String { text.shape }

  /// The message that began this message's exchange: the request if this is a reply, and otherwise the message itself.
  var initiative: CapturedMessage { request ?? self }
}

extension String {
  /// How many words make a shape: enough for a verb and its table or path, and few enough to leave out the data.
  private static let shapeWords: Int = 4
  /// How many characters are searched for those words.
  private static let shapeLength: Int = 120

  /// The first words of the text before any JSON, without those that contain digits.
  var shape: String {
    prefix(Self.shapeLength).prefix { $0 != "{" }.split {
      !$0.isLetter && !$0.isNumber && !"-_".contains($0)
    }
    .filter { $0.count > 1 && !$0.contains(where: \.isNumber) }.prefix(Self.shapeWords).joined(
      separator: " ")
  }
}

extension Sequence {
  /// The elements grouped by a key, with the groups in the order of their first members.
  func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    var (indices, groups): ([Key: Int], [[Element]]) = ([:], [])
    for element in self {
      let key: Key = key(element)
      let index: Int = indices[key] ?? groups.count
      if index == groups.count { groups.append([]) }
      indices[key] = index
      groups[index].append(element)
    }
    return groups
  }
}
