import ProtocolKit

/// What the registry promises.
enum RegistryRule: Int, RuleName {
  case uniqueIDs, tagsKept, acceptedIsCompatible, refusedWithCause, answerInLog

  var rule: Rule {
    switch self {
    case .uniqueIDs:
      Rule(
        "schema-unique-ids",
        """
        a subject's versions are numbered consecutively and have different schemas, and each \
        schema has exactly one ID, which no other schema has
        """,
        because: "A record names its schema by ID alone, and clients cache the answer for ever.")
    case .tagsKept:
      Rule(
        "schema-tags-kept",
        "in every later version of a schema, a tag either belongs to the same field or is reserved",
        because: "Old records stay in the log. A reused tag gives their values to another field.")
    case .acceptedIsCompatible:
      Rule(
        "schema-accepted-is-compatible",
        """
        every registered schema is valid, and is compatible with earlier versions as the \
        compatibility mode requires
        """,
        because: "Teams deploy whatever the registry accepts, in the order that the mode allows.")
    case .refusedWithCause:
      Rule(
        "schema-refused-with-cause",
        """
        the registry refuses a schema only if it was invalid or incompatible at some time \
        between the request and the reply
        """,
        because: "A registry that refuses everything breaks no other rule and blocks every release."
      )
    case .answerInLog:
      Rule(
        "schema-answer-in-log",
        """
        a registry node replies only with committed schema versions that match the request, and \
        does not forget a version that it has returned unless it restarts
        """,
        because: "What is not in _schemas is gone after a restart, and differs between instances.")
    }
  }
}

/// What producers, consumers and the rewriter promise.
enum RecordRule: Int, RuleName {
  case writtenAsMeant, decodedAsWritten
  case backward, backwardTransitive, forward, forwardTransitive
  case rewriteKeepsFields, noGap, resume, catchUp

  var rule: Rule {
    switch self {
    case .writtenAsMeant:
      Rule(
        "schema-written-as-meant",
        """
        a record holds the row that its producer meant to write, and the ID of the schema that \
        the producer's release uses
        """,
        because: "No later reader can repair a record that was serialized wrongly.")
    case .decodedAsWritten:
      Rule(
        "schema-decoded-as-written",
        """
        a consumer decodes each field as it was written, or gets its default if the record lacks \
        it; decoding goes wrong only if the two schemas are incompatible
        """,
        because: "A wrong value or a default in its place looks like data, and raises no error.")
    case .backward:
      Rule(
        "schema-backward-read",
        "a consumer correctly decodes records written with the schema version just before its own",
        because: "Consumers that upgrade first still get records from the old producers.")
    case .backwardTransitive:
      Rule(
        "schema-backward-transitive-read",
        "a consumer correctly decodes records written with any older schema version",
        because: "A replay from the beginning meets every version that was ever written.")
    case .forward:
      Rule(
        "schema-forward-read",
        "a consumer correctly decodes records written with the schema version just after its own",
        because: "Producers that upgrade first send their records to the old consumers.")
    case .forwardTransitive:
      Rule(
        "schema-forward-transitive-read",
        "a consumer correctly decodes records written with any newer schema version",
        because: "A consumer that is not upgraded falls several versions behind its producers.")
    case .rewriteKeepsFields:
      Rule(
        "schema-rewrite-keeps-fields",
        "a rewritten record differs from its original only in the field that was modified",
        because:
          "Old code that drops unknown fields erases what new code wrote, during every rolling upgrade."
      )
    case .noGap:
      Rule(
        "schema-no-gap",
        "a consumer skips no committed record, and a replay starts at the beginning",
        because: "A record that is never decoded breaks no rule about decoding.")
    case .resume:
      Rule(
        "schema-resume",
        "a restarted consumer does not resume below its stored offsets, except to replay",
        because: "An unplanned replay meets old versions that only a transitive mode can read.")
    case .catchUp:
      Rule(
        "schema-catch-up",
        """
        after the faults heal, producers write again, and all records committed until then are \
        consumed and rewritten
        """,
        because: "An application that waits for a schema for ever breaks no safety rule.")
    }
  }
}
