import Determinism

import enum OrreryPlatform.FileText

/// Turns the content of a file into a history.
public enum HistoryReader {
  /// Reads a history in a format, by default the one it seems to be in.
  ///
  /// Errors carry line and column; time and memory are linear in the length of the text.
  public static func read(
    _ bytes: [UInt8], format: HistoryFormat? = nil, options: HistoryReadingOptions = .init()
  ) throws(HistoryError) -> History {
    try readFile(bytes, format: format, options: options).history
  }

  /// Reads a history from text.
  public static func read(
    _ text: String, format: HistoryFormat? = nil, options: HistoryReadingOptions = .init()
  ) throws(HistoryError) -> History {
    try read(Array(text.utf8), format: format, options: options)
  }

  /// Reads a history with what its file says beside the events.
  public static func readFile(
    _ bytes: [UInt8], format: HistoryFormat? = nil, options: HistoryReadingOptions = .init()
  ) throws(HistoryError) -> HistoryFile {
    let bytes = withLineFeeds(inUTF8(Gzip.isCompressed(bytes) ? try Gzip.unpacked(bytes) : bytes))
    var file = try completions(of: bytes, format: format, options: options)
    if !options.packsSessions || !options.renames.isEmpty { file.unpackSessions() }
    if options.keys == .evident, file.history.namesKeysInReads {
      var splitting = options
      splitting.keys = .independent
      do throws(HistoryError) {
        file = try content(of: bytes, format: file.format, options: splitting)
        file.notices.append(
          "a read was invoked with [key nil], so that all values were read as pairs of key and value"
        )
      } catch {
        // Where results are no pairs the guess was wrong; where they are, one names another key.
        if file.hasRealTimeOrder, file.history.answersInPairs { throw error }
      }
    }
    if options.keys == .evident, file.history.pairsKeysWithTransactions {
      var splitting = options
      splitting.keys = .independent
      file = try splitTransactions(of: file, in: bytes, options: splitting)
    } else if options.keys != .independent {
      file.settleStores(separating: options.separatesStores)
    }
    try requireSorted(file, by: options.order)
    file.history.rename(by: options.renames)
    file.notices += file.history.completeArguments()
    return file
  }

  /// Reads the values of Jepsen's events again, as pairs; other formats have no such pairs.
  private static func splitTransactions(
    of file: HistoryFile, in bytes: [UInt8], options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    guard [.edn, .json, .log, .store].contains(file.format) else { return file }
    var split = try completions(of: bytes, format: file.format, options: options)
    split.notices.append("all values are [key transaction]: each key is taken for a separate store")
    return split
  }

  /// A text in UTF-16 or UTF-32 as UTF-8, which the readers take; other bytes stay for `requireText` to judge.
  private static func inUTF8(_ bytes: [UInt8]) -> [UInt8] {
    guard FileText.isWide(bytes), !DbcopBinaryReader.recognizes(bytes),
      let text = try? FileText.decode(bytes)
    else { return bytes }
    return Array(text.utf8)
  }

  /// A text whose lines end in carriage returns alone, with line feeds: else a comment hides the rest.
  private static func withLineFeeds(_ bytes: [UInt8]) -> [UInt8] {
    let (feed, carriage) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))
    guard !bytes.contains(feed), bytes.contains(carriage),
      !bytes.starts(with: JepsenStoreReader.magic), !DbcopBinaryReader.recognizes(bytes)
    else { return bytes }
    return bytes.map { $0 == carriage ? feed : $0 }
  }

  /// Refuses an order that the format cannot be put in, since the order of the file would count unseen.
  private static func requireSorted(
    _ file: HistoryFile, by order: HistoryReadingOptions.Order
  ) throws(HistoryError) {
    guard order != .file, !file.format.hasStamps, order == .index || !file.isInOrderOfTime else {
      return
    }
    throw HistoryError(
      line: 1, column: 1,
      message:
        "events in the format \(file.format.rawValue) have no \(order.rawValue) to sort them by",
      fix: "leave --order out")
  }

  /// Reads a file that may consist of completions alone.
  private static func completions(
    of bytes: [UInt8], format: HistoryFormat?, options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    do throws(HistoryError) {
      return try content(of: bytes, format: format, options: options)
    } catch {
      if !bytes.starts(with: JepsenStoreReader.magic), let fence = SourceText(bytes).markdownFence {
        throw fence
      }
      var lenient = options
      lenient.loneCompletions = .instantaneous
      guard options.loneCompletions == .evident,
        var file = try? content(of: bytes, format: format, options: lenient),
        let places = file.places,
        file.history.operations.allSatisfy({ operation in
          operation.completedAt.map { places.offsets[$0] } == places.offsets[operation.invokedAt]
        })
      else { throw Self.inOtherOrder(error, bytes: bytes, format: format, options: options) }
      file.hasRealTimeOrder = false
      file.notices.append(
        "nobody invokes anything: these are completions alone, and when operations began is unknown, "
          + "unless --lone-completions instantaneous says that they took no time")
      return file
    }
  }

  /// The same error, with another way out if the events only stand in the wrong order.
  private static func inOtherOrder(
    _ error: HistoryError, bytes: [UInt8], format: HistoryFormat?, options: HistoryReadingOptions
  ) -> HistoryError {
    guard options.order == .file else { return error }
    for order in [HistoryReadingOptions.Order.index, .time] {
      var sorting = options
      sorting.order = order
      guard (try? content(of: bytes, format: format, options: sorting)) != nil else { continue }
      return HistoryError(
        line: error.line, column: error.column, message: error.message,
        fix: "the events are out of order: --order \(order.rawValue) reads them")
    }
    return error
  }

  private static func content(
    of bytes: [UInt8], format: HistoryFormat?, options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    let format = format ?? .detect(bytes)
    if format == .dbcop, DbcopBinaryReader.recognizes(bytes) {
      return try DbcopBinaryReader.read(bytes)
    }
    if format != .store { try requireText(bytes) }
    return switch format {
    case .edn: try JepsenHistoryReader.read(bytes, options: options)
    case .json: try JepsenJSONReader.read(bytes, options: options)
    case .log, .porcupine: try JepsenLogReader.read(bytes, format: format, options: options)
    case .store: try JepsenStoreReader.read(bytes, options: options)
    case .ndjson: try OrreryHistoryReader.read(bytes, options: options)
    case .jsonl: try PorcupineEventsReader.read(bytes)
    case .go: try GoOperationsReader.read(bytes)
    case .stateright: try StaterightReader.read(bytes)
    case .violin: try ViolinReader.read(bytes)
    case .polylin, .fptlin: try IntervalLinesReader.read(bytes, format: format)
    case .dbcop where DbcopJSONReader.recognizes(bytes): try DbcopJSONReader.read(bytes)
    case .dbcop: try DbcopReader.read(bytes)
    case .awdit: try AwditReader.read(bytes)
    case .plume: try PlumeReader.read(bytes)
    }
  }

  /// Refuses what is no text at all, such as a compressed file.
  private static func requireText(_ bytes: [UInt8]) throws(HistoryError) {
    do throws(FileText.Refusal) {
      if FileText.isWide(bytes) { _ = try FileText.decode(bytes) }
    } catch {
      throw HistoryError(
        line: 1, column: 1, message: "the file \(error.cause)", fix: FileText.Refusal.cure)
    }
    guard let offset = bytes.firstInvalidUTF8Offset else { return }
    throw SourceText(bytes).error(
      at: offset, message: "this is not text in UTF-8",
      fix: "save the file as UTF-8; unpack it first if it is compressed")
  }
}
