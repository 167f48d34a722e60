#if os(Linux)
/// Finds the instructions of a function before which a switch of threads can matter.
package enum SiteCode {
  package enum Effect: Equatable {
    /// The instruction reads and writes memory in one step, or is a fence.
    case atomic
    case store, load
    /// A call, with the offset of its function or of the GOT slot that has its address; nil if the target is computed.
    case call(Int?)
  }
}
#endif
