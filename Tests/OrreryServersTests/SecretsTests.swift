import OrreryCapture
import OrreryRunners
import ProtocolKit
import Testing

@testable import OrreryServers

@Suite struct SecretsTests {
  @Test(arguments: [
    #"p@s "w"/&é"#, "p%40s%20%22w%22/%26%C3%A9", "p%40s+%22w%22%2f%26%c3%a9",
    #"p@s \"w\"\/\u0026\u00e9"#, #"p@s "w"/&\xc3\xa9"#, #"p@s &quot;w&quot;/&amp;\\xe9"#,
  ])
  func `an escaped secret is masked`(form: String) {
    let stars = String(repeating: "*", count: form.utf8.count)
    #expect(Secrets([#"p@s "w"/&é"#]).masking("a\(form)z") == "a\(stars)z")
  }

  @Test func `so is one in Base64, and one that was shortened`() {
    let secrets = Secrets(["open sesame"])
    #expect(secrets.masking("QWxhZGRpbjpvcGVuIHNlc2FtZQ==") == "QWxhZGRpbjp**************Q==")
    #expect(secrets.masking("'open se...sesame' open...") == "'*******...******' open...")
    #expect(secrets.masking("open%20s...n+sesame") == "********...********")
  }

  @Test(arguments: [
    ("b3BlbiBzZXNhbWUh", "**************Uh"), ("YW9wZW4gc2VzYW1lIQ==", "YW**************IQ=="),
    ("YWJvcGVuIHNlc2FtZSE=", "YWJ**************SE="),
  ])
  func `one in Base64 is masked at every alignment`(text: String, masked: String) {
    #expect(Secrets(["open sesame"]).masking(text) == masked)
  }

  @Test func `a short word is masked only where it stands alone`() {
    #expect(
      Secrets(["test"]).masking("pytest test_a u:test@db -ptest u%3Atest")
        == "pytest test_a u:****@db -p**** u%3A****")
  }

  @Test func `a short word does not keep a log from being parsed`() {
    var output = TestOutput(hiding: Secrets(["test", "postgres"]))
    output.add("test postgres::test_order ... FAILED")
    output.add("test result: FAILED. 1 passed; 1 failed; 0 ignored")
    let results = SuiteOutcome(of: output.log.results)
    #expect(results.failures.map(\.test.name) == ["********::test_order"])
    #expect(results.count?.ran == 2)
  }
}
