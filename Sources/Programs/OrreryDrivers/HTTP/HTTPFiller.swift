import Determinism
import Histories

/// The text that stands for `${padding}`: an underscore and letters, which need no escape and cannot pass for a value.
enum HTTPFiller {
  static let fields: [String] = ["padding", "from_padding"]

  private static let letters: [UInt8] = Array("abcdefghijklmnopABCDEFGHIJKLMNOP".utf8)

  /// It depends on the value of a register, so that a `cas` can spell out what it expects.
  static func text(for field: String, of request: JSON) -> String {
    let names: [String] = field == "padding" ? ["value", "to", "id"] : ["from"]
    let owner: String = names.compactMap { request[$0] }.first?.line ?? ""
    let draw: Draw = Randomness(seed: Digest(of: Array(owner.utf8)).value).draw(.nodeChoice)
    let bytes: [UInt8] = (0..<UInt64(request[field]?.integer ?? 0)).map {
      $0 == 0 ? UInt8(ascii: "_") : letters[Int(draw.purpose($0).below(UInt64(letters.count)))]
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
