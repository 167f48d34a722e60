extension Nanoseconds {
  /// The most that a clock gains or loses in this span, rounded down.
  package func drift(at partsPerBillion: Int64) -> Nanoseconds {
    Nanoseconds(Int64(Int128(count) * Int128(partsPerBillion) / 1_000_000_000))
  }

  /// The span that a clock must show so that this much time has passed, however fast it runs.
  package func lengthened(by partsPerBillion: Int64) -> Nanoseconds {
    Nanoseconds(count + drift(at: partsPerBillion).count + 1)
  }

  /// The span that a clock may show while no more than this time has passed, however slow it runs.
  package func shortened(by partsPerBillion: Int64) -> Nanoseconds {
    Nanoseconds(count - drift(at: partsPerBillion).count - 1)
  }
}
