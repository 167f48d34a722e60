import Determinism
import ProtocolKit

/// What customers of a travel agency do: they book trips, and look who else flies.
struct TravelWorkload: Hashable, ValidatedConfiguration {
  /// How many customers there are.
  var customers = 4
  /// How many trips a customer asks for at the most.
  var trips = 1_000
  /// Out of a hundred questions, how many only look at a flight.
  var looks: UInt64 = 20
  /// The shortest time between two questions.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two questions.
  var thinkLongest = Nanoseconds.milliseconds(20)
  /// How long a customer waits for an answer before asking again.
  var timeout = Nanoseconds.milliseconds(100)
  /// The highest price of a trip.
  var priceMost: UInt64 = 100
  /// From when on no customer begins a trip, so that all sagas can end.
  var tripsEnd = LocalTime(nanoseconds: .max)

  init() {}
}
