import Determinism

/// The micro-operations of a history as words, in a tenth of the room that values take.
///
/// Only the regular case has this form: keys, values and elements are whole numbers below 2^31.
package struct PackedTransactions: Sendable {
  /// What a micro-operation is; its words are this, the key, an argument and any elements.
  package enum Kind: UInt32 {
    case append, write
    /// A read that returned the argument.
    case readValue
    /// A read that returned as many elements as the argument says.
    case readList
    case readNil
  }

  package private(set) var words: [UInt32] = []
  /// The words of each operation: those of its result if it succeeded, else of its invocation.
  package private(set) var ranges: [Range<Int32>] = []
  package private(set) var hasAppends: Bool = false
  /// Whether a write to a register may occur.
  let takesWrites: Bool

  init(takesWrites: Bool) { self.takesWrites = takesWrites }

  /// Adds the value at a place as the next operation's; false if it is not regular.
  mutating func invoke(at place: Int, of source: SourceText) -> Bool {
    guard let range = scan(at: place, of: source) else { return false }
    ranges.append(range)
    return true
  }

  /// Takes the value of a completion; false if it is not regular or has other micro-operations.
  mutating func complete(_ id: OperationID, isOK: Bool, at place: Int, of source: SourceText)
    -> Bool
  {
    guard let range = scan(at: place, of: source) else { return false }
    let invoked = ranges[id.position]
    var (asked, answered) = (Int(invoked.lowerBound), Int(range.lowerBound))
    while asked < invoked.upperBound, answered < range.upperBound {
      let isWrite = min(words[asked], words[answered]) <= Kind.write.rawValue
      guard words[asked + 1] == words[answered + 1],
        !isWrite || words[asked] == words[answered] && words[asked + 2] == words[answered + 2]
      else { return false }
      (asked, answered) = (end(ofStepAt: asked), end(ofStepAt: answered))
    }
    if isOK { ranges[id.position] = range }
    return asked == invoked.upperBound && answered == range.upperBound
  }

  /// Where the micro-operation after one begins.
  package func end(ofStepAt place: Int) -> Int {
    place + 3 + (words[place] == Kind.readList.rawValue ? Int(words[place + 2]) : 0)
  }

  private mutating func scan(at place: Int, of source: SourceText) -> Range<Int32>? {
    let first = words.count
    let isRegular = source.bytes.withUnsafeBufferPointer { bytes in
      var scanner = Scanner(bytes: bytes, offset: place)
      guard scanner.skip("[") else { return false }
      while scanner.skip("[") {
        guard scanStep(&scanner), scanner.skip("]") else { return false }
      }
      return scanner.skip("]")
    }
    return isRegular && words.count < Int32.max ? Int32(first)..<Int32(words.count) : nil
  }

  private mutating func scanStep(_ scanner: inout Scanner) -> Bool {
    var kind: Kind
    if scanner.skip(word: ":r") {
      kind = .readValue
    } else if scanner.skip(word: ":append") {
      (kind, hasAppends) = (.append, true)
    } else {
      guard takesWrites, scanner.skip(word: ":w") else { return false }
      kind = .write
    }
    guard let key = scanner.number() else { return false }
    var argument = scanner.number()
    if argument == nil, kind == .readValue {
      kind = scanner.skip("[") ? .readList : .readNil
      argument = kind == .readList || scanner.skip(word: "nil") ? 0 : nil
    }
    guard let argument else { return false }
    words.append(kind.rawValue)
    words.append(key)
    words.append(argument)
    guard kind == .readList else { return true }
    let first = words.count
    while let element = scanner.number() { words.append(element) }
    words[first - 1] = UInt32(words.count - first)
    return scanner.skip("]")
  }

  /// Reads brackets, words and small numbers; each call first passes white space and commas.
  private struct Scanner {
    let bytes: UnsafeBufferPointer<UInt8>
    var offset: Int

    private func byte(at place: Int) -> UInt8 { place < bytes.count ? bytes[place] : 0 }

    private mutating func skipSpace() {
      while byte(at: offset).isSpace || byte(at: offset) == UInt8(ascii: ",") { offset += 1 }
    }

    @inline(__always)
    mutating func skip(_ bracket: Unicode.Scalar) -> Bool {
      skipSpace()
      guard byte(at: offset) == UInt8(ascii: bracket) else { return false }
      offset += 1
      return true
    }

    @inline(__always)
    mutating func skip(word: StaticString) -> Bool {
      skipSpace()
      let count = word.utf8CodeUnitCount
      for place in 0..<count where byte(at: offset + place) != word.utf8Start[place] {
        return false
      }
      guard byte(at: offset + count).endsAtom else { return false }
      offset += count
      return true
    }

    @inline(__always)
    mutating func number() -> UInt32? {
      skipSpace()
      var (end, number) = (offset, 0)
      while byte(at: end).isDigit, number < 1 << 31 {
        number = number * 10 + Int(byte(at: end) - UInt8(ascii: "0"))
        end += 1
      }
      guard end > offset, number < 1 << 31, byte(at: end).endsAtom else { return nil }
      offset = end
      return UInt32(number)
    }
  }
}

extension HistoryReader {
  /// Reads Jepsen's EDN if it holds only regular transactions, which go to `packed` in the file.
  ///
  /// Its operations have no values until they are unpacked. Nil for everything else, errors
  /// included: `readFile` then reads the same bytes and has the last word.
  package static func readPacked(_ bytes: [UInt8], takesWrites: Bool) -> HistoryFile? {
    guard HistoryFormat.detect(Array(bytes.prefix(1 << 16))) == .edn,
      let file = try? JepsenHistoryReader.read(
        bytes, options: HistoryReadingOptions(),
        packing: PackedTransactions(takesWrites: takesWrites)),
      !file.history.operations.isEmpty, bytes.contains(UInt8(ascii: "\n")),
      bytes.firstInvalidUTF8Offset == nil
    else { return nil }
    return file
  }
}

extension HistoryFile {
  /// Gives some operations of a packed file their values, from its sessions or its text.
  package mutating func unpack(_ ids: [OperationID]) {
    if let sessions {
      for id in ids { sessions.unpack(id, in: &history) }
      return
    }
    guard let places else { return }
    func value(ofEvent number: Int) -> Value {
      var reader = EDNReader(places.source)
      reader.source.offset = places.offsets[number]
      guard let place = (try? JepsenEvent.next(&reader))?.value else { return .none }
      return (try? JepsenNotation.edn.value(at: place, of: places.source)) ?? .none
    }
    for id in ids {
      var operation = history.operations[id.position]
      operation.invocation.input = value(ofEvent: operation.invokedAt)
      if let result = operation.completedAt.map(value) {
        if operation.output == nil {
          operation.partialResult = result
        } else {
          operation.completion = .ok(result)
        }
      }
      history.operations[id.position] = operation
    }
  }
}
