#if os(Linux)
import OrreryCapture
import OrreryDisk
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// What a node adds to the capture of its run, and the reports that its tests leave.
extension Host {
  private static let largestReport: Int = 16 << 20

  /// Call whenever the node has a new stack or disk.
  func attachCapture() {
    capture?.secrets = plan.secrets
    (stack.capture, disk.capture) = (capture, capture?.disk(of: place))
  }

  /// Nil unless it is a datagram of a run that is captured.
  func capturedFlow(of segment: Segment) -> CapturedFlow? {
    guard segment.kind == .datagram else { return nil }
    return stack.capturedFlow(from: segment.source, to: segment.destination, token: nil)
  }

  var writtenXML: [[UInt8]] {
    disk.entries.filter { path, status in
      path.hasSuffix(".xml") && status.isRegular && status.st_size <= Self.largestReport
        && disk[status]?.inodeChange != nil
    }
    .compactMap { Descriptor.open(disk.real($0), flags: O_RDONLY)?.bytes(at: 0, count: $1.st_size) }
  }
}

extension ProgramStep {
  mutating func mask(_ secrets: Secrets) {
    errors = errors.map { ($0.time, secrets.masking($0.text)) }
    assertions = assertions.map(secrets.masking)
    for case (let place, (_, .wrote(let line))) in commandEvents.enumerated() {
      commandEvents[place].event = .wrote(secrets.masking(line))
    }
  }
}
#endif
