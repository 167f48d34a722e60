import Exploration
import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// Finds one kind of observation in a recorded run that helps to explain how a fault led to the failure.
///
/// An observation (a `Story.Link`) states only what was recorded. Often that is an absence, which no entry of a
/// timeline can show: a request that is never repeated, or a sync that never comes.
protocol Mechanism {
  var story: ServerStory { get }
  /// The observations of this kind that connect the fault to the failure; empty if the run shows none.
  var links: [Story.Link] { get }
}

extension Mechanism {
  typealias Step = ServerStory.Step

  var run: CapturedRun { story.run }

  func time(_ moment: Moment) -> String { moment.event == 0 ? "the boot" : story.time(moment) }

  /// What to call a fault: its label in the failure report, such as `F1`, or else its kind.
  func title(of impact: Impact) -> String { story.name(of: impact) ?? "a \(impact.kind)" }

  /// Makes an observation from a clause and the events that show it; with events, the text ends in a colon.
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
  /// The most observations that a failure report shows on how the fault led to the failure.
  ///
  /// Each may take ten lines, and the ones that come first are the more specific.
  private static let mostLinks: Int = 4

  /// The observations that explain how the fault led to the failure.
  ///
  /// They are for failed tests and for what has stopped happening, which have no written number to follow.
  /// There are none if the recording of the run is incomplete, since an absence then proves nothing.
  var mechanism: [Story.Link] {
    guard run.capture.overflow == nil,
      failure.isLiveness || run.record.outcome.finding?.property == Finding.testProperty
        || run.record.outcome.finding?.property == "no-leak"
    else { return [] }
    let contention: Contention = Contention(story: self)
    let all: [any Mechanism] = [
      ConsumerConduct(story: self), ApplicationConduct(story: self), RequestMishaps(story: self),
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
  /// How many leading words of a network message's text identify its kind: enough for a verb and its table or path, but
  /// not for the data.
  private static let shapeWords: Int = 4
  /// How many leading characters of a network message's text are searched for the words that identify its kind.
  private static let shapeLength: Int = 120

  /// A key that is equal for network messages of one kind: the text's first words before any JSON, without those that
  /// contain digits.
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
