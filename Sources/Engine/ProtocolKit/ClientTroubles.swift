/// What went wrong for the drivers of real servers in one run, whatever the verdict; scripts rely on these names.
package struct ClientTroubles: Codable, Hashable, Sendable {
  /// The error that drivers reported most often.
  package struct CommonError: Codable, Hashable, Sendable {
    /// The code and the text of the first one.
    package let text: String
    /// How many had that code, and that text but for its numbers.
    package var count: Int

    package init(_ text: String, count: Int) {
      (self.text, self.count) = (text, count)
    }
  }

  /// The clients that tried operations, none of which succeeded.
  package var neverSucceeded: [String] = []
  /// How often a driver was killed because it had not answered.
  package var kills: Int = 0
  /// How many answers came after the heal, and later than the timeout.
  package var lateAnswers: Int = 0
  package var commonestError: CommonError?
  /// The servers whose final reads were not all made; nil if there are none.
  package var unreadServers: [String]?
  /// What the verdict has excused of servers, as sentences that are alike in all runs; nil if nothing.
  package var waived: [String]?
  /// With `clients.must_connect`, the roles of the servers to which no test connected; nil if there are none.
  package var unconnectedRoles: [String]?
  /// With `clients.must_connect`, true if the scenario has faults and no test connected to any server; otherwise nil.
  package var bypassedFaults: Bool?

  /// Why a run or a campaign with `bypassedFaults` is inconclusive.
  package static let bypassReason: String =
    "no test connected to any server, so the faults tested nothing; "
    + "check that the tests are not skipped or mocked, and that they use the servers' ports on localhost"

  package init() {}

  /// Returns the sentence which says that no test connected to the servers of a role.
  package static func words(forUnconnected role: String) -> String {
    "no test connected to \(role)"
  }

  private enum CodingKeys: String, CodingKey {
    case kills, waived
    case neverSucceeded = "never_succeeded"
    case lateAnswers = "late_answers"
    case commonestError = "commonest_error"
    case unreadServers = "unread_servers"
    case unconnectedRoles = "unconnected_roles"
    case bypassedFaults = "bypassed_faults"
  }
}
