import Determinism

@testable import OrreryCapture

/// What the tests of the decoders share.
protocol WirePlayer {}

extension WirePlayer {
  /// A request, its reply, and the exchanges that they must come out as, with `|` between those.
  typealias Turn = (request: [UInt8], reply: [UInt8], words: String)

  static func bytes(_ text: String) -> [UInt8] {
    text.unicodeScalars.map { UInt8($0.value) }
  }

  static func postgres(_ messages: String...) -> [UInt8] {
    messages.map(bytes).flatMap { (message: [UInt8]) -> [UInt8] in
      let header: [UInt8] = [message[0], 0, 0, 0, UInt8(message.count + 3)]
      return header + message.dropFirst()
    }
  }

  static func mysql(from first: Int, _ packets: String...) -> [UInt8] {
    packets.map(bytes).enumerated().flatMap { [UInt8($1.count), 0, 0, UInt8(first + $0)] + $1 }
  }

  /// Plays the turns; with a seed, in writes of a few bytes each.
  func play(_ turns: [Turn], seed: UInt64? = nil, into capture: RunCapture = RunCapture())
    -> [CapturedMessage]
  {
    let flow = capture.flow(CapturedFlow.Key(client: (1, 40_000), server: (0, 80), token: 1))
    var event = 0
    for (side, bytes) in turns.flatMap({ [$0.request, $0.reply] }).enumerated() {
      var rest = bytes[...]
      while !rest.isEmpty {
        event += 1
        let size = seed.map { 1 + Randomness(seed: $0).draw(.nodeChoice, UInt64(event)).below(9) }
        let part = Array(rest.prefix(size.map(Int.init) ?? .max))
        capture.begin(event: event, at: Int64(event))
        flow.write(part, byServer: side % 2 == 1)
        flow.read(part.count, byServer: side % 2 == 0)
        rest = rest.dropFirst(part.count)
      }
    }
    return capture.messages
  }

  func exchanges(_ messages: [CapturedMessage]) -> [String] {
    messages.filter { $0.isRequest && !($0.call == Decoded.noCall && $0.role == .handshake) }.map {
      "\($0.text) -> \($0.reply?.text ?? "")"
    }
  }

  static func number(_ value: Int, _ size: Int) -> String {
    String(
      String.UnicodeScalarView(
        (0..<size).reversed().map { Unicode.Scalar(UInt8(truncatingIfNeeded: value >> (8 * $0))) }))
  }

  static func hexadecimal(_ text: String) -> String {
    let digits: [Int] = text.compactMap(\.hexDigitValue)
    return stride(from: 0, to: digits.count, by: 2).map {
      number(16 * digits[$0] + digits[$0 + 1], 1)
    }.joined()
  }
}
