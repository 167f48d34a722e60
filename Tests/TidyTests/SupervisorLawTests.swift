import Testing

/// What a port of the supervisor to another processor has to write again lies in one folder for each.
struct SupervisorLawTests {
  private static let particular = ["X86_64/", "ARM64/", "Processes/RealMachine.swift"].map {
    "Sources/Programs/OrreryLinux/" + $0
  }
  private let portable = Repository.sources.filter {
    TidyTests.supervision.contains($0.module) && !Self.particular.contains(where: $0.path.hasPrefix)
  }

  @Test func `no other file has the registers, opcodes or names of a processor`() {
    let marks = [
      "general[", "0xcc", "[0x0f,", "NT_X86", "\"x86_64\"", "\"amd64\"", "/amd64", "GenuineIntel",
      "\"aarch64\"", "\"arm64\"", "NT_ARM",
    ]
    #expect(portable.count > 200)
    for file in portable {
      #expect(marks.filter(file.text.contains) == [], "\(file.path)")
    }
  }

  /// On any other processor all of it compiles, and `orrery_can_supervise` is zero.
  @Test func `no other file asks for the processor`() {
    for file in portable
    where file.code.lines.contains(where: { $0.contains("#") && $0.contains("arch(") }) {
      Issue.record("\(file.path) has an arch() condition")
    }
  }

  @Test func `each file imports the modules that it uses`() {
    for file in portable where file.text.contains("@_exported") {
      Issue.record("\(file.path) exports an import")
    }
  }
}
