import Determinism
import ProtocolKit

/// What people do together who each have a leader at home, or on the device: they type a text, keep a
/// calendar, or book rooms.
struct EditingWorkload: Hashable, ValidatedConfiguration {
  /// What they share.
  enum Document: String, Hashable, Sendable, CaseIterable {
    /// A text into which each types words, letter by letter.
    case text
    /// Appointments that are made and cancelled.
    case calendar
    /// Rooms that belong to the user who books them first.
    case rooms
  }

  /// Which letter of a word is typed first; all others follow beside the one before.
  enum Typing: String, Hashable, Sendable, CaseIterable {
    case forwards
    case backwards
  }

  let document: Document
  /// How many editors there are.
  var editors = 3
  /// How many further ones there are that do nothing.
  var idleEditors = 0
  /// How many words, appointments or bookings each begins with at the most.
  var rounds = 10
  /// How many letters a word has.
  var wordLength = 8
  var typing = Typing.forwards
  /// How many appointments or rooms there are to be had.
  var slots: UInt64 = 8
  /// The shortest time between two rounds.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two rounds.
  var thinkLongest = Nanoseconds.milliseconds(50)
  /// How long an editor waits for an answer before it asks again.
  var timeout = Nanoseconds.milliseconds(300)
  /// From when on no editor changes anything, so that all can settle.
  var changesEnd = LocalTime(nanoseconds: .max)

  init(_ document: Document) {
    self.document = document
  }
}
