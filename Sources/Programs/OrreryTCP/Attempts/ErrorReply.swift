/// Recognises the replies by which a server says that it cannot do the work now.
enum ErrorReply {
  /// These tell a client of Redis what to send next.
  private static let redirections: [String] = ["MOVED", "ASK", "NOSCRIPT"]

  /// The error at the start of a reply, such as `HTTP 503`; nil if there is none.
  static func name(in reply: [UInt8]) -> String? {
    guard reply.count > 5 else { return nil }
    switch Unicode.Scalar(reply[0]) {
    case "H" where reply[1] != 0: return http(reply)
    case "-" where reply[1] != 0, "+" where reply[1] != 0: return redis(reply)
    default: return reply[1] == 0 ? mySQL(reply) ?? postgres(reply) : nil
    }
  }

  private static func text(_ bytes: ArraySlice<UInt8>) -> String {
    String(decoding: bytes, as: UTF8.self)
  }

  private static func http(_ reply: [UInt8]) -> String? {
    guard reply.count >= 12, reply.starts(with: "HTTP/1.".utf8),
      let status = Int(text(reply[9..<12])), status >= 500 || status == 429
    else { return nil }
    return "HTTP \(status)"
  }

  /// In a transaction the error follows the reply to `MULTI`.
  private static func redis(_ reply: [UInt8]) -> String? {
    let rest: ArraySlice<UInt8> = reply.dropFirst(reply.starts(with: "+OK\r\n".utf8) ? 5 : 0)
    guard rest.first == UInt8(ascii: "-") else { return nil }
    let word: ArraySlice<UInt8> = rest.dropFirst().prefix { (65...90).contains($0) }
    guard word.count > 2, word.endIndex < reply.count, !redirections.contains(text(word)) else {
      return nil
    }
    return "-" + text(word)
  }

  private static func mySQL(_ reply: [UInt8]) -> String? {
    guard reply.count == Int(reply[0]) + 4, reply.count > 13, reply[2] == 0, reply[4] == 0xff else {
      return nil
    }
    return reply[7...].starts(with: "#23".utf8)
      ? nil : "MySQL error \(Int(reply[5]) | Int(reply[6]) << 8)"
  }

  /// A violated constraint (class 23) is an answer about the data.
  private static func postgres(_ reply: [UInt8]) -> String? {
    var start: Int = 0
    while start + 5 < reply.count, reply[start] != 0, reply[start + 1] == 0, reply[start + 2] == 0 {
      if reply[start] == UInt8(ascii: "E"), reply[start + 5] == UInt8(ascii: "S") {
        let fields: [ArraySlice<UInt8>] = reply[(start + 5)...].split(separator: 0)
        guard let code = fields.first(where: { $0.first == UInt8(ascii: "C") && $0.count == 6 }),
          !code.starts(with: "C23".utf8)
        else { return nil }
        return "SQLSTATE \(text(code.dropFirst()))"
      }
      let length: Int = Int(reply[start + 3]) << 8 | Int(reply[start + 4])
      start += 1 + length
    }
    return nil
  }
}
