import Determinism
import ProtocolKit

/// The view: which updates count, suspicion with its timeout, and refutation.
extension SwimMember {
  mutating func apply(_ update: MemberUpdate, _ effects: inout Effects<Message>) {
    guard update.member != id else { return refute(update.record, &effects) }
    let (old, new) = (view[update.member], update.record)
    if new == old {
      if new.status == .suspect { confirm(update, &effects) }
    } else if new.overrides(old) || configuration.defects.contains(.noIncarnation) {
      effects.note(
        "\(id) changes \(update.member) from \(old) to \(new)"
          + "\(about: Subject.record(of: update.member, at: id))")
      adopt(update, &effects)
    }
  }

  /// Answers a record of itself that would override its own with a higher incarnation.
  ///
  /// That may be an `alive` too: one of a life before the restart.
  mutating func refute(_ claim: MemberRecord, _ effects: inout Effects<Message>) {
    guard claim.overrides(view[id]) else { return }
    let record = MemberRecord(.alive, at: claim.incarnation + 1)
    effects.note("\(id) hears that it is \(claim), and refutes that with \(record)")
    effects.mark("refuted")
    changeAwareness(by: 1)
    adopt(MemberUpdate(member: id, record: record, origin: id), &effects)
  }

  /// Changes the view, and passes the update on.
  mutating func adopt(_ update: MemberUpdate, _ effects: inout Effects<Message>) {
    let member = update.member
    if view[member].status == .suspect { suspicions[member] = nil }
    view[member] = update.record
    if update.record.status == .suspect {
      let timeout = configuration.limits.suspicionTimeouts[0]
      let deadline = effects.now + timeout
      suspicions[member] = Suspicion(
        began: effects.now, accusers: [update.origin], deadline: deadline)
      effects.note(
        "\(id) starts a suspicion timeout of \(timeout)"
          + "\(about: Subject.record(of: member, at: id))")
      wake(by: deadline, &effects)
    } else if update.record.status == .dead {
      deathTimes[member.denseIndex] = effects.now
    }
    effects.observe(.changed(member, update.record))
    broadcast(update, &effects)
  }

  mutating func expireSuspicions(_ effects: inout Effects<Message>) {
    nextExpiry = nil
    for (member, suspicion) in suspicions where suspicion.deadline <= effects.now {
      let record = MemberRecord(.dead, at: view[member].incarnation)
      let waited = effects.now - suspicion.began
      effects.note(
        "\(id) declares \(member) dead: no refutation in \(waited)"
          + "\(about: Subject.record(of: member, at: id))")
      effects.mark("declared-dead")
      adopt(MemberUpdate(member: member, record: record, origin: id), &effects)
    }
    if let next = suspicions.values.lazy.map(\.deadline).min() { wake(by: next, &effects) }
  }

  /// Shortens the timeout for each independent accuser, and passes only those on.
  private mutating func confirm(_ update: MemberUpdate, _ effects: inout Effects<Message>) {
    let timeouts = configuration.limits.suspicionTimeouts
    guard var suspicion = suspicions[update.member], suspicion.accusers.count < timeouts.count,
      !suspicion.accusers.contains(update.origin)
    else { return }
    suspicion.deadline = suspicion.began + timeouts[suspicion.accusers.count]
    suspicion.accusers.append(update.origin)
    suspicions[update.member] = suspicion
    effects.note(
      "\(update.origin) confirms the suspicion of \(update.member), so the timeout at \(id) falls to "
        + "\(suspicion.deadline - suspicion.began)\(about: Subject.record(of: update.member, at: id))"
    )
    wake(by: suspicion.deadline, &effects)
    broadcast(update, &effects)
  }

  private mutating func wake(by deadline: LocalTime, _ effects: inout Effects<Message>) {
    if let nextExpiry, nextExpiry <= deadline { return }
    nextExpiry = deadline
    effects.setTimer(Timer.suspicion, after: max(deadline - effects.now, .zero))
  }
}
