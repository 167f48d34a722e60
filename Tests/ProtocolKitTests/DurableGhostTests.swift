import ProtocolKit
import Testing

/// What rules remember of a journal until it is durable.
@Suite struct DurableGhostTests {
  private var ghost = DurableGhost<String>()

  init() {
    for (entry, position) in [("a", 1), ("b", 2), ("c", 2), ("d", 3)] as [(String, UInt64)] {
      ghost.write(entry, at: JournalPosition(position))
    }
  }

  private mutating func sync(through position: UInt64) -> String {
    var taken = ""
    while let entry = ghost.takeDurable(through: JournalPosition(position)) { taken += entry }
    return taken
  }

  @Test mutating func `a sync hands out what it covers, once and in order`() {
    #expect([sync(through: 0), sync(through: 2), sync(through: 2)] == ["", "abc", ""])
    #expect(!ghost.isSynced)
    #expect(sync(through: 3) == "d")
    #expect(ghost.isSynced)
  }

  @Test
  mutating func `a crash takes what lies behind the journal's end, and makes nothing durable`() {
    ghost.crash(journalEnd: JournalPosition(2))
    ghost.write("e", at: JournalPosition(3))
    #expect([sync(through: 0), sync(through: 3)] == ["", "abce"])
  }

  @Test mutating func `a wipe takes everything`() {
    ghost.wipe()
    #expect(sync(through: 3) == "")
  }
}
