import Determinism

/// A point in time as a plain count of nanoseconds; each declaration says which clock counts them.
///
/// Times have this form where they cross into other modules or into the structs of Linux.
package typealias RawInstant = Int64

/// A length of time as a plain count of nanoseconds, the counterpart of `RawInstant`.
package typealias RawDuration = Int64

/// A point in the virtual time of a supervised program, in which its clock, timers and deadlines count.
///
/// Unlike `Instant` it may be negative, since a program can set a timer to a time before its node began.
struct ProgramInstant: Comparable {
  /// The instant at which the boot of the cluster begins.
  static let start: ProgramInstant = ProgramInstant(0)
  /// An instant after all others, which stands for "no deadline"; adding to it overflows.
  static let never: ProgramInstant = ProgramInstant(.max)
  /// An instant before all others, which stands for "has always been due"; subtracting from it overflows.
  static let distantPast: ProgramInstant = ProgramInstant(.min)

  /// The nanoseconds of virtual time since the cluster began to boot.
  let raw: RawInstant

  init(_ raw: RawInstant) {
    self.raw = raw
  }

  static func < (left: ProgramInstant, right: ProgramInstant) -> Bool { left.raw < right.raw }

  static func + (instant: ProgramInstant, span: Nanoseconds) -> ProgramInstant {
    ProgramInstant(instant.raw + span.count)
  }

  static func - (left: ProgramInstant, right: ProgramInstant) -> Nanoseconds {
    Nanoseconds(left.raw - right.raw)
  }
}

extension Nanoseconds {
  /// About 36 years; a timeout this long counts as none, so that adding it to an instant cannot overflow.
  static let endless: Nanoseconds = Nanoseconds(1 << 60)

  /// This length multiplied by 2 to the power of `times`.
  func doubled(times: UInt64) -> Nanoseconds { Nanoseconds(count << times) }
}
