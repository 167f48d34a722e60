import Determinism
import ProtocolKit

extension LockService: Visitable {
  /// Shows sessions, locks, entries, and how many events there were.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(sessionCount)
    visitor.visit(sessionChanges)
    visitor.visit(revision)
    for (id, session) in sessions {
      visitor.visit(id)
      visitor.visit(session)
    }
    for (name, lock) in locks {
      visitor.visit(name)
      visitor.visit(lock)
    }
    for (name, entry) in entries {
      visitor.visit(name)
      visitor.visit(entry)
    }
    for (name, version) in retired {
      visitor.visit(name)
      visitor.visit(version)
    }
  }
}

extension LockService.Session: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(timeToLive)
    visitor.visit(epoch)
    visitor.visit(sequence)
    visitor.visit(response)
  }
}

extension LockService.Lock: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(holder)
    visitor.visit(token)
    visitor.visit(isTokenSpent)
    visitor.visit(queue)
  }
}

extension LockService.Entry: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(signed: value)
    visitor.visit(version)
    visitor.visit(owner)
  }
}
