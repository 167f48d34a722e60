/// A range of events during which a node of real servers has no running program.
package struct NodeDowntime: Encodable {
  /// The node's dense index, which is its lane in the diagram of a page.
  package let lane: Int
  /// The number of the event in which the node went down.
  let from: Int
  /// The number of the event in which the node started again; nil if it never did.
  package var to: Int?

  package init(lane: Int, from: Int) { (self.lane, self.from) = (lane, from) }
}
