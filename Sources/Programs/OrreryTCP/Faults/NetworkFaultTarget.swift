/// A node, as the target of faults of its connections, its name look-ups and its bandwidth.
package protocol NetworkFaultTarget: AnyObject {
  /// Lets a fault strike, from the node's next step on.
  func begin(_ fault: ConnectionFault)
  func end(_ fault: ConnectionFault)
  /// Whether a delay holds an HTTP response.
  var holdsResponse: Bool { get }
  /// Ends those delays at the node's next step.
  func releaseResponses()
  func begin(_ fault: NameFault)
  func end(_ fault: NameFault)
  /// Lets the hostname at a place of the plan point at a node, once the node's resolver asks again.
  ///
  /// `entry` is the index of the move in the fault plan.
  func move(hostname: Int, to node: Int, entry: Int)
  /// Tells TCP the bytes per second of the link to each node; nil for an unlimited one.
  func setRates(_ rates: [Int64?])
  /// What the faults have done since the last call.
  func takeNetworkStrikes() -> [NetworkStrike]
}
