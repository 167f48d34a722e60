import OrreryPlatform
import Testing

/// What would fail in silence on a system whose branch of the platform is wrong.
struct PlatformTests {
  @Test func `the own executable is a program`() throws {
    let file = Descriptor(owning: open(OwnProcess.executable, O_RDONLY))
    let magic = try Descriptor.read(file.number, atMost: 4)
    #expect([[0x7f, 0x45, 0x4c, 0x46], [0xcf, 0xfa, 0xed, 0xfe]].contains(magic))
  }

  @Test func `resident memory counts what was touched`() {
    let block = [UInt8](repeating: 1, count: 64 << 20)
    let memory = withExtendedLifetime(block) { MemoryGauge.own.resident }
    #expect(memory.anonymous >= 64 << 20)
    #expect(memory.total >= memory.anonymous)
    #expect(OwnProcess.usage.peakBytes >= 64 << 20)
    #expect(MemoryGauge(of: .max).resident.total == 0)
  }

  @Test func `a socket pair carries lines, and children do not inherit it`() throws {
    let (one, other) = try Descriptor.socketPair()
    #expect(fcntl(one.number, F_GETFD) == FD_CLOEXEC)
    #expect(!one.keepsMessageBounds)
    #expect(RawOutput.write("a\nb", to: one.number) == .complete)
    var reader = LineReader(other)
    #expect(reader.readAvailable() == ["a"])
    #expect(reader.openDescriptor == other.number)
    withExtendedLifetime(one) {}
  }

  @Test func `a thread has the stack that it asks for`() throws {
    let pipe = try Descriptor.pipe()
    DetachedThread.start(stackSize: 64 << 20) {
      @Sendable func depth(_ left: Int) -> Int {
        withUnsafeTemporaryAllocation(byteCount: 1_000, alignment: 8) { _ in
          left == 0 ? 0 : depth(left - 1) + 1
        }
      }
      _ = RawOutput.write("\(depth(15_000))", to: pipe.writing.number)
    }
    #expect(try Descriptor.read(pipe.reading.number, atMost: 5) == Array("15000".utf8))
  }

  @Test(arguments: [("abc", true), ("bcd", true), ("abcd", true), ("abcde", false), ("ac", false)])
  func `bytes are searched to their end`(text: String, isThere: Bool) {
    #expect(Data("abcd".utf8).contains(text: text) == isThere)
    #expect(!Data().contains(text: text))
  }

  @Test func `an error of Foundation has the words of the system`() {
    do {
      _ = try FileManager.default.contentsOfDirectory(atPath: "/there/is/no/such/folder")
      Issue.record("there is such a folder")
    } catch {
      #expect(SystemMessage.text(of: error) == SystemMessage.text(of: ENOENT))
    }
  }
}
