#if os(Linux)
/// Finds the instructions of a function before which a switch of threads can matter.
package enum SiteCode {
  package enum Effect: Equatable {
    /// It reads and writes memory in one step, or is a fence.
    case atomic
    case store, load
    /// Its target is the offset of a function, or of a slot that has its address; nil if it is computed.
    case call(Int?)
  }
}
#endif
