import OrreryImages
import OrreryPlatform
import Testing

struct CredentialFileTests {
  private static let text = "DB_PASSWORD='hunter2-é'\r\n"

  private func secrets(in bytes: [UInt8]) -> [String] {
    CredentialFile.variables.secrets(in: bytes, named: ".env")
  }

  @Test(
    arguments: [
      String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian, .utf32LittleEndian,
      .utf32BigEndian,
    ], ["", "\u{feff}"])
  func `a secret is learned from every encoding of Unicode`(encoding: String.Encoding, mark: String)
    throws
  {
    let data = try #require((mark + Self.text).data(using: encoding))
    #expect(Set(secrets(in: Array(data))) == ["hunter2-é"])
  }

  @Test func `half a surrogate pair or an unclosed quote hides no secret`() throws {
    let wide = try #require("\u{feff}DB_PASSWORD=Zq8vK2mPw9\n".data(using: .utf16LittleEndian))
    #expect(secrets(in: Array(wide) + [0x3d, 0xd8]).contains("Zq8vK2mPw9"))
    #expect(secrets(in: Array("DB_PASSWORD=\"Zq8vK2mPw9\n".utf8)).contains("Zq8vK2mPw9"))
  }

  /// The second is the first half of a character, as where the limit cuts a file.
  @Test(arguments: [0xe9, 0xc3] as [UInt8])
  func `a byte that is not UTF-8 hides no secret, but a binary file has none`(byte: UInt8) {
    #expect(Set(secrets(in: Array("\(Self.text)# caf".utf8) + [byte])) == ["hunter2-é"])
    #expect(secrets(in: Array(Self.text.utf8) + [0, byte]).isEmpty)
  }
}
