#if os(Linux)
import OrreryCapture
import OrreryDisk
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Connects a node to the recording of its run's traffic and writes (the capture), and finds its tests' XML reports.
extension Host {
  private static let largestReport: Int = 16 << 20

  var secrets: Secrets { plan.secrets }

  /// Connects the node's network stack and disk to the recorder of the run's traffic and writes; call it whenever
  /// either is replaced.
  func attachCapture() {
    capture?.secrets = plan.secrets
    capture?.decoder = plan.decoder.map { ($0, plan.folder) }
    capture?.volumes.paths.formUnion(volumes.map(\.path))
    (stack.capture, disk.capture) = (capture, capture?.disk(of: nodeIndex))
  }

  /// The capture's record of the flow to which a UDP datagram belongs; nil for other segments, or if nothing is
  /// captured.
  func capturedFlow(of segment: Segment) -> CapturedFlow? {
    guard segment.kind == .datagram else { return nil }
    return stack.capturedFlow(from: segment.source, to: segment.destination, token: nil)
  }

  var writtenXML: [[UInt8]] {
    let onDisk: [String] = ([disk] + volumes.map(\.disk)).flatMap { (disk: NodeDisk) -> [String] in
      disk.entries.filter { path, status in
        guard path.hasSuffix(".xml"), status.isRegular, let file = disk[status] else {
          return false
        }
        return file.isWritten && file.user ?? nodeIndex == nodeIndex
      }.map { path, _ in disk.real(path) }
    }
    let originals: OriginalFiles = self.originals
    let inLayer: [String] = (files.layer?.contents ?? []).filter {
      $0.path.hasSuffix(".xml") && !originals.isUnchanged($0.path, at: $0.real)
    }.map(\.real)
    return (onDisk + inLayer).compactMap { (real: String) -> [UInt8]? in
      guard let size = FileTree.status(of: real)?.st_size, size <= Self.largestReport else {
        return nil
      }
      return Descriptor.open(real, flags: O_RDONLY)?.bytes(at: 0, count: size)
    }
  }
}

extension ProgramStep {
  /// Masks secrets in the program's log lines; replies and assertions are masked later, once they have been parsed.
  mutating func mask(_ secrets: Secrets) {
    for line in output + commandOutput.map(\.line) {
      unmaskedLines[secrets.masking(line), default: []].append(line)
    }
    for (index, line) in errors.enumerated() {
      errors[index].text = secrets.masking(line.text)
      if errors[index].text != line.text {
        unmaskedLines[errors[index].text, default: []].append(line.text)
      }
    }
    for case (let index, (_, .wrote(let line))) in commandEvents.enumerated() {
      commandEvents[index].event = .wrote(secrets.masking(line))
    }
  }
}
#endif
