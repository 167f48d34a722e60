import ProtocolKit

/// The rules of sagas.
enum SagaRule: Int, RuleName {
  case stepOnce, compensationOnce, hasStep, staysCompensated, inReverse, pivotDecides
  case answerStands, notOversold, addsUp, endsWhole
  case saidIsDurable, recoversAll, refusalStands, rollbackHasCause, startsOnce, consistentLog

  var rule: Rule {
    switch self {
    case .stepOnce:
      Rule(
        "step-takes-effect-once", "no step of a saga takes effect twice",
        because:
          """
          A request is retried when its reply is late, so steps must be idempotent: a service \
          that executes both copies charges the customer twice.
          """)
    case .compensationOnce:
      Rule(
        "compensation-takes-effect-once", "no compensation of a step takes effect twice",
        because:
          """
          Compensations are retried until acknowledged, so they must be idempotent: a second \
          refund gives away money or seats that belong to others.
          """)
    case .hasStep:
      Rule(
        "compensation-has-its-step", "only a step that was executed is undone",
        because:
          """
          An orchestrator also compensates steps whose outcome it does not know. Refunding what \
          was never charged creates money.
          """)
    case .staysCompensated:
      Rule(
        "compensation-is-final", "no step takes effect after its compensation",
        because:
          """
          A delayed request can arrive after its own compensation. If it is executed then, \
          nothing ever undoes it, because the saga has ended.
          """)
    case .inReverse:
      Rule(
        "compensated-in-reverse", "a step is compensated only after all later ones",
        because:
          """
          Later steps depend on earlier ones, so compensations run in reverse order and skip no \
          step that may have been executed.
          """)
    case .pivotDecides:
      Rule(
        "pivot-decides",
        """
        no step is compensated after the pivot has succeeded, and the steps that follow the pivot \
        never run before it
        """,
        because:
          """
          The pivot is the step that cannot be undone. A saga that rolls back after it leaves \
          half a trip booked.
          """)
    case .answerStands:
      Rule(
        "answer-stands", "the outcome reported to a customer stays true",
        because:
          """
          Customers act on the outcome: a trip reported as booked must take place, and one \
          reported as failed must not.
          """)
    case .notOversold:
      Rule(
        "never-oversold", "no service reserves more money, seats or rooms than are available",
        because: "A seat that was sold twice leaves one of two passengers behind.")
    case .addsUp:
      Rule(
        "goods-add-up",
        "the free and the reserved money, seats or rooms always add up to the initial amount",
        because: "Money that is neither in the customer's account nor held by a saga has vanished.")
    case .endsWhole:
      Rule(
        "saga-ends-whole",
        "every saga ends with all steps executed, or with every executed step compensated",
        because:
          """
          A saga promises all or nothing. Half of one is a customer who paid for a seat that was \
          never booked, or a seat that nobody pays for.
          """)
    case .saidIsDurable:
      Rule(
        "said-is-durable",
        """
        an orchestrator logs each request and each outcome durably before it sends it, and a \
        service makes a step's result durable before it replies
        """,
        because:
          """
          A step that the saga log lost is never compensated, and a reservation that a service \
          lost is sold again.
          """)
    case .recoversAll:
      Rule(
        "recovers-what-it-had",
        "a restarted node recovers the sagas or reservations that it had written to its log",
        because:
          """
          Only what no customer or orchestrator can ask for again may be dropped, by a snapshot or \
          by recovery.
          """)
    case .refusalStands:
      Rule(
        "refusal-stands",
        """
        a service refuses a step only for lack of money, seats or rooms, and never executes a step \
        that it has refused
        """,
        because:
          """
          A refused step is not compensated, so a late copy of it must not run. With semantic \
          locks, stock that may still be released is no reason to refuse.
          """)
    case .rollbackHasCause:
      Rule(
        "rollback-has-cause", "a saga rolls back only after a refusal, a timeout or a crash",
        because:
          """
          An orchestrator that rolls back every saga breaks no other rule, and books no trip.
          """)
    case .startsOnce:
      Rule(
        "saga-starts-once", "a saga is started once, for the trip that its customer asked for",
        because:
          """
          A late copy of a request must not run a saga again after services have dropped their \
          records of it.
          """)
    case .consistentLog:
      Rule(
        "log-is-consistent",
        """
        the orchestrator logs a saga as booked only after the pivot, and as failed if it \
        compensates it, and never changes a logged outcome
        """,
        because: "Recovery goes on by the phase, and customers are told the outcome.")
    }
  }
}
