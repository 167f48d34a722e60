import Determinism
import OrreryCapture
import ProtocolKit

/// Reads one kind of link between a fault and a failure from a captured run.
///
/// A link says only what was observed. Often that is an absence, which no step can show: a request that is never
/// repeated, or a sync that never comes.
protocol Mechanism {
  var story: ServerStory { get }
  var links: [Story.Link] { get }
}

extension Mechanism {
  typealias Step = ServerStory.Step

  var run: CapturedRun { story.run }

  func time(_ moment: Moment) -> String { moment.event == 0 ? "the boot" : story.time(moment) }

  /// A fault by its name in the story, or else by its kind.
  func title(of impact: Impact) -> String { story.name(of: impact) ?? "a \(impact.kind)" }

  /// With events, the text introduces them.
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
  private static let mostLinks: Int = 4

  /// Empty if the capture is not whole, since an absence then proves nothing.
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
  /// Its first words without numbers and IDs, which requests of one kind share.
  var shape: String { text.shape }

  /// A message that a program sent of its own accord, or else the request that it answers.
  var initiative: CapturedMessage { request ?? self }
}

extension String {
  var shape: String {
    prefix(120).prefix { $0 != "{" }.split { !$0.isLetter && !$0.isNumber && !"-_".contains($0) }
      .filter { $0.count > 1 && !$0.contains(where: \.isNumber) }.prefix(4).joined(separator: " ")
  }
}

extension Sequence {
  /// Its elements by a key, with the groups in the order of their first members.
  func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    var (places, groups): ([Key: Int], [[Element]]) = ([:], [])
    for element in self {
      let key: Key = key(element)
      let place: Int = places[key] ?? groups.count
      if place == groups.count { groups.append([]) }
      places[key] = place
      groups[place].append(element)
    }
    return groups
  }
}
