extension Data {
  /// Whether the bytes of a text, which is not empty, occur in it.
  package func contains(text: String) -> Bool {
    let wanted = Array(text.utf8)
    return withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
      guard let start = bytes.baseAddress, bytes.count >= wanted.count else { return false }
      return (0...bytes.count - wanted.count).contains {
        bytes[$0] == wanted[0] && memcmp(start + $0, wanted, wanted.count) == 0
      }
    }
  }
}
