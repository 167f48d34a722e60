import Determinism
import ProtocolKit

/// What an application does when people sign up: it adds a row with a generated identifier to the
/// database, and keeps what is private under that identifier in another store.
struct SignupWorkload: Hashable, ValidatedConfiguration {
  /// How many applications there are.
  var clients = 4
  /// How many people sign up with each of them at the most.
  var signups = 500
  /// The shortest time between two people.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two people.
  var thinkLongest = Nanoseconds.milliseconds(20)
  /// How long an application waits for an answer before it asks again.
  var timeout = Nanoseconds.milliseconds(100)

  init() {}

  /// What is wrong with signing up at these groups of servers.
  func complaint(about shards: [Membership]) -> ConfigurationComplaint? {
    guard shards.count != 2 else { return nil }
    return ConfigurationComplaint(
      "roles", text: "must have two groups of servers: a database and another store",
      hint: "server: [3, 1]")
  }
}
