import Testing

/// Only the decoders know what a request of a program means, and whether a reply is an error.
struct DecoderLawTests {
  /// The modules that see the traffic of real servers.
  private static let observers = [
    "OrreryCapture", "OrreryTCP", "Supervisor", "OrreryServers", "OrreryServerStories",
  ]
  private static let decoders = "Sources/Programs/OrreryCapture/Decoders/"
  /// These are Orrery's own servers and responses, which speak HTTP and netlink.
  private static let speakers = [
    "OrreryTCP/Services/", "OrreryTCP/Faults/HTTPError.swift", "OrreryServers/Control/",
  ].map { "Sources/Programs/" + $0 }
  /// Words without which no list of verbs or errors would be complete.
  private static let marks = [
    "INSERT", "POST", "COMMIT", "ROLLBACK", "MULTI", "INCR", "RPUSH", "SELECT", "PING", "SUBSCRIBE",
    "psubscribe", "basic.", "EndTxn", "HTTP/1.", "MOVED", "SQLSTATE",
  ]

  /// The marks that stand as words in the strings of a text.
  private static func marks(in text: String) -> [String] {
    var strings: [Substring] = []
    for line in text.split(separator: "\n") where !line.drop(while: \.isWhitespace).hasPrefix("//")
    {
      let parts: [Substring] = line.split(separator: "\"", omittingEmptySubsequences: false)
      for place in stride(from: 1, to: parts.count, by: 2) {
        strings += parts[place].split(separator: " ")
      }
    }
    return marks.filter { mark in
      strings.contains { $0 == mark || mark.hasSuffix(".") && $0.hasPrefix(mark) }
    }
  }

  @Test func `no other file names a verb or an error of a protocol`() {
    let files = Repository.sources.filter { Self.observers.contains($0.module) }
    let found = files.filter { $0.path.hasPrefix(Self.decoders) }.flatMap {
      Self.marks(in: $0.text)
    }
    #expect(found.contains("INSERT") && found.contains("HTTP/1.") && found.contains("basic."))
    for file in files where !(Self.speakers + [Self.decoders]).contains(where: file.path.hasPrefix)
    {
      #expect(Self.marks(in: file.text) == [], "\(file.path)")
    }
  }
}
