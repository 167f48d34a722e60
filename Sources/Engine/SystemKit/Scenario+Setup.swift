import Determinism
public import ProtocolKit
public import Scenarios
import Simulation
public import Text

/// What most systems ask of a scenario while they are set up.
extension Scenario {
  /// The nodes of the role `server`; traps if there are none.
  public var serverMembers: Membership { cluster.members(of: ClusterShape.serverRole) }

  /// The clients.
  public var clientMembers: Membership { cluster.members(of: ClusterShape.clientRole) }

  /// When clients make their last change: in the middle of the quiet phase, so that all can settle.
  public var changesEnd: LocalTime {
    LocalTime(nanoseconds: 0) + world.chaos + (world.quiet - world.drain) / 2
  }

  /// Which of several workloads the clients run; throws with a suggestion if it is none of them.
  public func workload(among names: [String]) throws(ScenarioError) -> String {
    var section = try clients.peek()
    return try section.required("workload").choice(of: "workload", among: names)
  }

  /// Throws a complaint that spans sections, if there is one, at the value that it names.
  ///
  /// That is `roles`, or a key of the clients or the options. For a key that the file leaves out, the
  /// section about clients stands.
  public func refuse(_ complaint: ConfigurationComplaint?) throws(ScenarioError) {
    guard let complaint else { return }
    let key = complaint.option
    var (workload, options) = (try clients.peek(), try system.options?.peek())
    let value =
      key == "roles" ? system.rolesValue : workload.optional(key) ?? options?.optional(key)
    throw (value ?? clients).failure("\(key) \(complaint.text)", hint: complaint.hint)
  }

  /// Throws a complaint about one of `sections`, if there is one; it names an option or the section itself.
  public func refuse(_ complaint: ConfigurationComplaint?, in section: String) throws(ScenarioError)
  {
    guard let complaint, complaint.option == section else { return try refuse(complaint) }
    throw (system.options ?? system.rolesValue).failure(
      "\(section) \(complaint.text)", hint: complaint.hint)
  }
}
