#if os(Linux)
// Every struct of this folder spells its padding out, so that no byte of ours reaches a program.

/// A span of time in seconds and a fraction.
@usableFromInline package protocol TimeFormat: BitwiseCopyable {
  /// The nanoseconds in one unit of the fraction.
  static var unit: Int64 { get }
  var seconds: Int64 { get }
  var fraction: Int64 { get }
  /// Whether the time is out of range, so that a call which is given it fails with `EINVAL`.
  var isMalformed: Bool { get }

  init(seconds: Int64, fraction: Int64)
}

extension TimeFormat {
  @inlinable package static var second: Int64 { 1_000_000_000 }

  @inlinable package init(nanoseconds: Int64) {
    self.init(seconds: nanoseconds / Self.second, fraction: nanoseconds % Self.second / Self.unit)
  }

  /// The time in nanoseconds, clamped to between zero and about 2⁶² so that adding it to a time cannot overflow.
  @inlinable package var nanoseconds: Int64 {
    min(max(0, seconds), (1 << 62) / Self.second) * Self.second
      + min(max(0, fraction), Self.second) * Self.unit
  }
}

/// Linux's `timespec`: seconds and nanoseconds.
package struct TimeSpec: TimeFormat {
  package static var unit: Int64 { 1 }
  package let seconds: Int64
  package let fraction: Int64

  package init(seconds: Int64, fraction: Int64) {
    self.seconds = seconds
    self.fraction = fraction
  }

  package var isMalformed: Bool { seconds < 0 || !(0..<Self.second).contains(fraction) }
}

/// Linux's `timeval`: seconds and microseconds.
package struct TimeValue: TimeFormat {
  package static var unit: Int64 { 1_000 }
  package let seconds: Int64
  package let fraction: Int64

  package init(seconds: Int64, fraction: Int64) {
    self.seconds = seconds
    self.fraction = fraction
  }

  package var isMalformed: Bool { false }
}

/// Linux's `itimerspec` or `itimerval`: a timer's interval, and the time until it expires.
package struct TimerSetting<Format: TimeFormat>: BitwiseCopyable {
  package let interval: Format
  package let value: Format

  package init(interval: Int64, value: Int64) {
    self.interval = Format(nanoseconds: interval)
    self.value = Format(nanoseconds: value)
  }
}

/// Linux's `timezone`, the second result of `gettimeofday`.
package struct ZoneOffset: BitwiseCopyable {
  var minutesWest: Int32 = 0
  var daylightSaving: Int32 = 0

  package init() {
  }
}

/// The special times of `utimensat`.
package enum FileTimes {
  /// `UTIME_NOW` and `UTIME_OMIT`, in place of a fraction.
  package static let (now, omitted): (Int64, Int64) = (1 << 30 - 1, 1 << 30 - 2)
}
#endif
