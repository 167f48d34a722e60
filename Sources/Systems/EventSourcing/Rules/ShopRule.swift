import ProtocolKit

/// What an event-sourced application promises.
enum ShopRule: Int, RuleName {
  case appendOnly, commandOnce, commandDecision, commandAnswer, snapshotExact
  case relayOrder, relayCatchUp, deadLetters
  case viewPrefix, viewCatchUp, viewAvailable, viewCheckpoint
  case reconcilerMonotonic, reconcilerCatchUp
  case auditVerdict, auditCoverage
  case erasureAtRest, erasureDerived

  var rule: Rule { Rule(words.slug, words.statement, because: words.rationale) }

  private var words: (slug: String, statement: String, rationale: String) { Self.table[rawValue] }

  private static let table: [(String, String, String)] = [
    (
      "append-only",
      """
      events are only appended to a stream, each chained to the previous one by a hash, and \
      only an erasure makes an event unreadable
      """,
      "Everything else is derived from the streams. An overwritten event was acknowledged, and may be in views."
    ),
    (
      "command-once", "a command has at most one event, however often it is sent",
      "A client that gets no answer has to retry, and must not order twice by doing so."
    ),
    (
      "command-decision",
      """
      each event is the correct outcome of the command that the client sent, given the \
      stream's earlier events
      """,
      "A decision on stale state or a damaged command oversells, or rejects without cause, and is never corrected."
    ),
    (
      "command-answer",
      "every command gets a reply, and the reply refers to the event that was committed for that command",
      "A client acts on the answer. An append that is still in flight can lose a conflict or die with its handler."
    ),
    (
      "snapshot-exact",
      """
      a stream's snapshot is written at the configured interval, and equals the result of \
      replaying the stream up to the snapshot's version
      """,
      "Handlers never replay the events that a snapshot covers, so its error enters every later decision."
    ),
    (
      "relay-order", "the topic has only committed events, in stream order and without gaps",
      "Projectors discard repeats by version. An event that comes after its successor is discarded too."
    ),
    (
      "relay-catch-up",
      """
      after the faults heal, every event committed until then reaches the topic and is deleted \
      from the outbox
      """,
      "A relay that stalls breaks no safety rule, and every view goes stale."
    ),
    (
      "dead-letters", "the dead-letter queue gets every corrupt record and no other",
      "Link and disk checksums were computed after the damage. The queue is the only evidence of it."
    ),
    (
      "view-prefix",
      """
      a view equals the result of applying a prefix of each stream, and goes back to a shorter \
      prefix only in a restart or rebuild
      """,
      "A read model may lag. An event that it missed, repeated or misread stays in it until a rebuild."
    ),
    (
      "view-catch-up",
      "after the faults heal, every view applies all events committed until then",
      "A projector that stalls serves a correct prefix that grows ever older."
    ),
    (
      "view-available",
      """
      a view answers queries, and refuses one only if it asks for a stream version that the \
      view has not reached
      """,
      "A view that never answers satisfies every session guarantee."
    ),
    (
      "view-checkpoint",
      "a view keeps a durable checkpoint, updates it as it applies events, and restarts from the latest one",
      "From an old checkpoint, each restart replays more of the topic, and shows emails that were purged long ago."
    ),
    (
      "reconciler-monotonic",
      """
      a reconciler runs jobs for exactly the open orders in the state that it has read, and \
      never acts on an older state after a newer one
      """,
      "Its actions are outside the store. On a stale list it picks an order that was already paid or cancelled."
    ),
    (
      "reconciler-catch-up",
      "after the faults heal, a reconciler acts on a state that includes all events committed until then",
      "A reconciler that refuses every list never goes back either."
    ),
    (
      "audit-verdict",
      """
      an audit flags every tampered record that it reads, and flags an intact record only if \
      the next one was tampered with
      """,
      "Tampered rows have valid disk checksums and are replicated. Only the hash chain shows them."
    ),
    (
      "audit-coverage",
      """
      after the faults heal, the auditor checks every record committed until then, including \
      those that it has verified before
      """,
      "A record can be changed after it was verified, so a past verdict says nothing about it now."
    ),
    (
      "erasure-at-rest",
      "no row, snapshot, topic record or dead letter has an erased customer's email or key",
      "Events and records are immutable. What is readable in them once the key is gone stays readable."
    ),
    (
      "erasure-derived", "no view, cache or checkpoint keeps an erased customer's email or key",
      "Destroying the key does nothing to copies that were decrypted earlier, or to cached copies of the key."
    ),
  ]
}
