import ProtocolKit

/// The rules of sagas.
enum SagaRule: Int, RuleName {
  case stepOnce, compensationOnce, hasStep, staysCompensated, inReverse, pivotDecides
  case answerStands, notOversold, addsUp, endsWhole

  var rule: Rule {
    switch self {
    case .stepOnce:
      Rule(
        "step-takes-effect-once", "no step of a saga takes effect twice",
        because:
          "An order is repeated when its answer is late: a service that carries out both copies takes "
          + "the customer's money twice.")
    case .compensationOnce:
      Rule(
        "compensation-takes-effect-once", "no compensation of a step takes effect twice",
        because:
          "Compensations are repeated until they are answered: one that counts twice gives away money or "
          + "seats that belong to others.")
    case .hasStep:
      Rule(
        "compensation-has-its-step", "nothing is compensated that was not done",
        because:
          "An orchestrator compensates steps of which it does not know whether they were done: giving "
          + "back what was never taken makes money out of nothing.")
    case .staysCompensated:
      Rule(
        "compensation-is-final", "no step takes effect after its compensation",
        because:
          "An order can be slower than its own compensation: carried out afterwards, nobody ever "
          + "undoes it, because the saga has ended.")
    case .inReverse:
      Rule(
        "compensated-in-reverse", "a step is compensated only after all later ones",
        because:
          "Later steps build on earlier ones: to undo an earlier one first takes away what a later one "
          + "still stands on.")
    case .pivotDecides:
      Rule(
        "pivot-decides", "nothing is compensated once the pivot is done, nor confirmed before",
        because:
          "The pivot is the step that cannot be undone: whoever goes back behind it leaves a trip of "
          + "which half took place.")
    case .answerStands:
      Rule(
        "answer-stands", "what a customer was told of a trip stays true",
        because: "A customer who was told that the trip is booked will stand at the gate.")
    case .notOversold:
      Rule(
        "never-oversold", "nobody has more than there is",
        because: "A seat that was sold twice leaves one of two passengers behind.")
    case .addsUp:
      Rule(
        "goods-add-up", "what is left and what sagas have taken is what there was",
        because: "Money that is neither with the customer nor with a trip has vanished.")
    case .endsWhole:
      Rule(
        "saga-ends-whole",
        "every saga ends with all steps done, or with none that is not compensated",
        because:
          "That a saga takes place wholly or not at all is its whole purpose: half of one is a customer "
          + "who paid for a seat that nobody booked, or a seat that nobody pays for.")
    }
  }
}
