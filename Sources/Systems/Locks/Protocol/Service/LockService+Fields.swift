import Determinism
import ProtocolKit

extension LockService: Visitable {
  /// Shows sessions, locks, entries, and how many events there were.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(sessionCount, sessionChanges, revision)
    for (id, session) in sessions {
      visitor.visit(id, session)
    }
    for (name, lock) in locks {
      visitor.visit(name, lock)
    }
    for (name, entry) in entries {
      visitor.visit(name, entry)
    }
    for (name, version) in retired {
      visitor.visit(name, version)
    }
  }
}

extension LockService.Session: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(timeToLive, epoch, sequence, response)
  }
}

extension LockService.Lock: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(holder)
    visitor.visit(token, isTokenSpent)
    visitor.visit(queue)
  }
}

extension LockService.Entry: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(value, version, owner)
  }
}
