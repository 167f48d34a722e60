package import Histories

/// The readers of histories on damaged files: each must understand or refuse them, and never trap.
///
/// A refusal has to name a place inside the text and a way out. What is understood has to survive
/// being written down and read again.
package enum ReaderAudit {
  /// Lets the reader of a format read the damaged text of a seed.
  ///
  /// `isValid` of the result says whether the text could be read. Equal seeds give equal texts.
  package static func run(_ seed: UInt64, format: HistoryFormat) -> Audit.Comparison {
    var mutator = TextMutator(seed: seed)
    var bytes = mutator.damaged(samples(of: format))
    if format == .store { bytes = StoredTest.file(events: bytes) }
    return read(bytes, seed: seed, format: format)
  }

  /// Lets the reader of EDN read packed files: half the seeds damage the text, half the file.
  static func runPacked(_ seed: UInt64) -> Audit.Comparison {
    var mutator = TextMutator(seed: seed)
    let texts = samples(of: .edn)
    let bytes =
      seed % 2 == 0
      ? PackedSamples.stored(mutator.damaged(texts))
      : mutator.damaged(PackedSamples.all + texts.map(PackedSamples.stored))
    return read(bytes, seed: seed, format: .edn)
  }

  /// Lets the reader of stored tests read binary damage: to a block behind a right checksum, or to the file.
  static func runStored(_ seed: UInt64) -> Audit.Comparison {
    var mutator = BinaryMutator(seed: seed)
    var blocks = StoredTest.blocks(events: StoredTest.events)
    // Most seeds go to the events.
    let target = max(0, mutator.choice(below: 8) - 4)
    if blocks.indices.contains(target) {
      mutator.damage(&blocks[target].data)
      if mutator.choice(below: 10) == 0 { blocks[target].kind = UInt64(mutator.choice(below: 7)) }
    }
    var bytes = StoredTest.file(of: blocks)
    if !blocks.indices.contains(target) { mutator.damage(&bytes) }
    return read(bytes, seed: seed, format: .store)
  }

  /// Lets the reader of dbcop's binary files read one with damage.
  static func runBincode(_ seed: UInt64) -> Audit.Comparison {
    var mutator = BinaryMutator(seed: seed)
    var bytes = DbcopFile.bytes(of: DbcopFile.sample)
    mutator.damage(&bytes)
    return read(bytes, seed: seed, format: .dbcop)
  }

  private static func read(
    _ bytes: [UInt8], seed: UInt64, format: HistoryFormat
  ) -> Audit.Comparison {
    // The low bits of the seed choose how the text is read, so that all ways come up.
    let isDetected = seed % 8 == 0
    let options = HistoryReadingOptions(
      keys: seed % 7 == 0 ? .independent : seed % 7 == 1 ? .evident : .whole,
      loneCompletions: seed % 5 == 0 ? .instantaneous : seed % 5 == 1 ? .evident : .refused,
      order: format.hasStamps && seed % 3 == 0
        ? HistoryReadingOptions.Order.allCases[Int(seed / 3 % 3)] : .file)
    do throws(HistoryError) {
      let file = try HistoryReader.readFile(
        bytes, format: isDetected ? nil : format, options: options)
      return Audit.Comparison(isValid: true, mismatch: loss(of: file))
    } catch {
      return Audit.Comparison(isValid: false, mismatch: complaint(about: error, in: bytes))
    }
  }

  /// What is wrong with a refusal, if anything.
  private static func complaint(about error: HistoryError, in bytes: [UInt8]) -> String? {
    if error.message.isEmpty || error.fix.isEmpty { return "says too little: \(error)" }
    let hasFeeds = bytes.contains(UInt8(ascii: "\n")) || bytes.starts(with: "JEPSEN".utf8)
    let lines = bytes.split(
      separator: UInt8(ascii: hasFeeds ? "\n" : "\r"), omittingEmptySubsequences: false)
    // What was packed has lines of its own.
    if bytes.starts(with: [0x1F, 0x8B]) { return nil }
    guard lines.indices.contains(error.line - 1) else { return "no such line: \(error)" }
    let length = lines[error.line - 1].count { $0 & 0xC0 != 0x80 }
    return (1...length + 1).contains(error.column) ? nil : "no such column: \(error)"
  }

  /// What a history loses when it is written and read again, if anything.
  static func loss(of file: HistoryFile) -> String? {
    let text = HistoryWriter.write(file.history, format: .ndjson, model: file.suggestedModel)
    do throws(HistoryError) {
      let copy = try HistoryReader.readFile(Array(text.utf8))
      if !isReadableElsewhere(file.history) { return "cannot be read as EDN or JSON" }
      // Processes with several open operations are given more numbers, and only those.
      guard copy.history.operations.count == file.history.operations.count,
        copy.suggestedModel == file.suggestedModel
      else { return "lost something" }
      for (original, copy) in zip(file.history.operations, copy.history.operations) {
        var expected = original
        expected.invocation.process = copy.invocation.process
        if expected != copy { return "\(original) became \(copy)" }
      }
      return nil
    } catch {
      return "cannot be read again: \(error)"
    }
  }

  /// Whether other tools' formats can be read after they were written.
  private static func isReadableElsewhere(_ history: History) -> Bool {
    [(HistoryWriter.Format.edn, HistoryFormat.edn), (.json, .json)].allSatisfy { format, reader in
      let text = HistoryWriter.write(history, format: format)
      do throws(HistoryError) {
        return try HistoryReader.read(text, format: reader).eventCount == history.eventCount
      } catch {
        // Only in Jepsen's formats does a completion have to repeat the argument of a write.
        return error.fix == HistoryError.repeatArgumentsFix
      }
    }
  }
}

extension Audits {
  /// The readers of histories, format by format.
  package static var readers: [Audit] {
    HistoryFormat.allCases.map { format in
      Audit("reader \(format.rawValue)") { ReaderAudit.run($0, format: format) }
    } + [
      Audit("reader gzip", compare: ReaderAudit.runPacked),
      Audit("reader store, binary", compare: ReaderAudit.runStored),
      Audit("reader dbcop, binary", compare: ReaderAudit.runBincode),
    ]
  }
}
