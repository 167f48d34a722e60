/// The values from a user's `.env` files, secret files and shell that no output may show.
///
/// Some are known before a run, and others are learned during it, from the files that its programs open. All copies of
/// the value that `learning()` returns share what it learns, so each part of a run may keep a copy of its own. What a
/// run has learned never reaches another run, whose output would then depend on the order of the runs.
package struct Secrets: Hashable, Sendable {
  struct Patterns: Hashable, Sendable {
    /// The secrets, in the order in which they were added.
    var texts: [String] = []
    /// One pattern for each secret, without the Base64 forms.
    var plain: [SecretPattern] = []
    /// All patterns, including the Base64 forms, indexed by the first byte that they can match.
    var byFirstByte: [[SecretPattern]] = []
  }

  /// The secrets of one run, which only its thread changes.
  ///
  /// It is not private, since a private type's description has an address, and the cache's keys describe `Secrets`.
  final class Shared: @unchecked Sendable {
    var patterns: Patterns

    init(_ patterns: Patterns) { self.patterns = patterns }
  }

  private var known: Patterns = Patterns()
  /// The known secrets together with the learned ones; nil outside a run.
  private var shared: Shared?
  private var masksWords: Bool = true

  package init(_ texts: [String] = []) { known.add(texts) }

  /// What a run has learned is no part of its configuration, and so does not count here.
  package static func == (left: Secrets, right: Secrets) -> Bool {
    left.known.texts == right.known.texts && left.masksWords == right.masksWords
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(known.texts) }

  /// Whether a secret is a short word or number, which also occurs by chance.
  package static func isWord(_ text: String) -> Bool { SecretPattern(text).isWord }

  private var patterns: Patterns { shared?.patterns ?? known }

  package var isEmpty: Bool {
    patterns.texts.isEmpty
  }

  /// Returns the secrets of a new run, which has learned nothing yet.
  package func learning() -> Secrets {
    var fresh: Secrets = self
    fresh.shared = Shared(known)
    return fresh
  }

  /// The secrets that were not known before the run, in the order in which it has learned them.
  package var learned: ArraySlice<String> {
    patterns.texts.dropFirst(known.texts.count)
  }

  /// Adds secrets to this value and to all its copies.
  package func learn(_ texts: some Collection<String>) {
    guard let shared else { preconditionFailure("only a run learns secrets") }
    if !texts.isEmpty { shared.patterns.add(texts) }
  }

  /// A copy that does not mask short words such as `test` or `1234`, which also occur in Orrery's own sentences and in
  /// data formats.
  package var withoutWords: Secrets {
    var rest: Secrets = self
    rest.masksWords = false
    return rest
  }

  /// Replaces each byte of a secret with an asterisk, except newlines, so that lengths, offsets and line numbers stay
  /// true.
  package func masking(_ bytes: [UInt8]) -> [UInt8] {
    let all: Patterns = self.patterns
    guard !all.texts.isEmpty else { return bytes }
    let (plain, patterns): ([SecretPattern], [[SecretPattern]]) = (all.plain, all.byFirstByte)
    let dot: UInt8 = UInt8(ascii: ".")
    var found: [Range<Int>] = []
    var offset: Int = 0
    while offset < bytes.count {
      defer { offset += 1 }
      if offset >= 3, bytes[offset - 1] == dot, bytes[offset] != dot,
        SecretPattern.isEllipsis(at: offset - 3, in: bytes)
      {
        found += plain.compactMap { $0.end(ofTailAt: offset, in: bytes) }.map { offset..<$0 }
      }
      guard !patterns[Int(bytes[offset])].isEmpty else { continue }
      for pattern in patterns[Int(bytes[offset])] where masksWords || !pattern.isWord {
        if let end = pattern.end(ofMatchAt: offset, in: bytes) { found.append(offset..<end) }
      }
    }
    var masked: [UInt8] = bytes
    for offset in found.joined() where bytes[offset] != UInt8(ascii: "\n") {
      masked[offset] = UInt8(ascii: "*")
    }
    return masked
  }

  package func masking(_ text: String) -> String {
    isEmpty ? text : String(decoding: masking(Array(text.utf8)), as: UTF8.self)
  }
}

extension Secrets.Patterns {
  fileprivate mutating func add(_ added: some Collection<String>) {
    for text in Set(added).subtracting(texts).sorted() where !text.isEmpty {
      if texts.isEmpty { byFirstByte = Array(repeating: [], count: 256) }
      let own: SecretPattern = SecretPattern(text)
      texts.append(text)
      plain.append(own)
      for pattern in [own] + SecretPattern.base64Forms(of: Array(text.utf8)).map(SecretPattern.init)
      {
        for byte in pattern.firstBytes { byFirstByte[Int(byte)].append(pattern) }
      }
    }
  }
}
