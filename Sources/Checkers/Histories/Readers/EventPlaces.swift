import OrreryBase

/// Where the events of a history stand in its file.
public struct EventPlaces: Sendable {
  let source: SourceText
  /// The offset of each event, in the order of the history.
  let offsets: ContiguousArray<Int>
  /// What the events are written in, if they may have an index of their own.
  var notation: JepsenNotation?
  /// Whether the text was made from another file, so that its lines lead nowhere.
  var isTranscript = false
  /// The position of each event, in place of text and offsets, where the text is not kept.
  var positions: [LineCounter.Position] = []
}

/// Looks up where events stand, in lines that were counted once.
public struct EventLocator: Sendable {
  /// The place of one event.
  public struct Place: Hashable, Sendable {
    /// The line, counted from one; nil for events of a binary file.
    public let line: Int?
    /// The character within the line, counted from one.
    public let column: Int?
    /// The event's own `:index`, if it has one.
    public let index: Int64?
  }

  private let places: EventPlaces
  private let lineStarts: [Int]
  /// How many characters stand before each stride of bytes, so that no long line is counted again.
  private let characterCounts: [Int]
  private static var stride: Int { 128 }

  /// Counts the lines of a file.
  ///
  /// Cost: O(n) for its n bytes.
  public init(_ places: EventPlaces) {
    self.places = places
    var starts = [places.source.start]
    var (counts, characters) = ([0], 0)
    for (offset, byte) in places.source.bytes.enumerated() {
      if byte == UInt8(ascii: "\n") { starts.append(offset + 1) }
      if byte & 0xC0 != 0x80 { characters += 1 }
      if (offset + 1) % Self.stride == 0 { counts.append(characters) }
    }
    (lineStarts, characterCounts) = (starts, counts)
  }

  /// The place of an event by its number in the order of the history; nil if that is not known.
  public func place(ofEvent event: Int) -> Place? {
    if places.positions.indices.contains(event) {
      let position = places.isTranscript ? nil : places.positions[event]
      return Place(
        line: position.map { Int($0.line) }, column: position.map { Int($0.column) }, index: nil)
    }
    guard places.offsets.indices.contains(event) else { return nil }
    let offset = places.offsets[event]
    let low: Int = max(0, lineStarts.partitioningIndex { $0 > offset } - 1)
    let column = characters(before: offset) - characters(before: lineStarts[low])
    let hasLines = !places.isTranscript
    return Place(
      line: hasLines ? low + 1 : nil, column: hasLines ? column + 1 : nil,
      index: index(at: offset))
  }

  private func characters(before offset: Int) -> Int {
    let rest = places.source.bytes[offset - offset % Self.stride..<offset]
    return characterCounts[offset / Self.stride] + rest.count { $0 & 0xC0 != 0x80 }
  }

  /// The `:index` of the event that begins at an offset.
  private func index(at offset: Int) -> Int64? {
    let source = places.source
    var place = source
    place.offset = offset
    switch places.notation {
    case .edn:
      var reader = EDNReader(place)
      let event = try? JepsenEvent.next(&reader)
      return JepsenOrder.number(at: event?.index, of: source)
    case .json:
      var reader = JSONReader(place)
      return (try? reader.next())?["index"]?.integer
    case nil: return nil
    }
  }
}
