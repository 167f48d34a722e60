/// How many bytes a sender may have in the network: slow start, then linear growth, and 30 % less after a loss.
struct CongestionWindow {
  /// The payload of one packet.
  let packet: Int
  private(set) var size: Int
  /// The largest size so far, by which Linux sizes the send buffer.
  private(set) var peak: Int
  /// Where slow start ends.
  private(set) var threshold: Int = .max
  /// What to return to if the last loss turns out to be none.
  private var former: (size: Int, threshold: Int)?

  init(packet: Int) {
    self.packet = packet
    size = 10 * packet
    peak = 10 * packet
  }

  /// Some bytes have arrived; a window that was not half used does not grow.
  mutating func grow(by count: Int, outOf flying: Int) {
    guard 2 * flying > size else { return }
    size += size < threshold ? count : count * 10 * packet / size
    peak = max(peak, size)
  }

  mutating func shrink(afterTimeout: Bool) {
    former = (size, threshold)
    threshold = max(size * 7 / 10, 2 * packet)
    size = afterTimeout ? 2 * packet : threshold
  }

  mutating func undo() {
    guard let former = former.take() else { return }
    size = max(size, former.size)
    threshold = former.threshold
  }
}
