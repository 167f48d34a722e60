#if os(Linux)
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryTCP

extension Host: NetworkFaultTarget {
  /// The prefix that comments out a line of `/etc/hosts` while a DNS fault makes its name fail.
  private static let hidingMark: [UInt8] = Array("#dns-failure ".utf8)
  /// The delay in nanoseconds before a program wakes for a TCP segment that comes through a forwarded loopback port.
  ///
  /// It lets the program see a reply together with the FIN behind it.
  private static let wakeUpTime: RawDuration = 5_000

  func begin(_ fault: ConnectionFault) {
    middlebox.orders.append(Middlebox.Order(fault: fault))
  }

  func end(_ fault: ConnectionFault) {
    guard let index = middlebox.orders.firstIndex(where: { $0.fault == fault }) else { return }
    middlebox.orders.remove(at: index)
  }

  var holdsResponse: Bool { middlebox.holdsResponse }

  func releaseResponses() { middlebox.endsDelays = true }

  func receive(_ segment: Segment, at now: RawInstant) {
    stack.now = now
    guard segment.kind != .fileCall else { return receive(fileCall: segment, at: now) }
    guard segment.kind.hasPorts else { return deliver(segment) }
    let isDatagram: Bool = segment.kind == .datagram
    if isDatagram ? middlebox.admit(datagram: segment, at: now) : middlebox.admit(segment) {
      deliver(segment)
    }
  }

  func deliver(_ segment: Segment) {
    let before: Int = stack.changes
    let isPublished: Bool = stack.deliver(segment)?.published != nil
    if program != nil { capturedFlow(of: segment)?.receive(datagram: segment.payload) }
    guard stack.changes != before else { return }
    let planned: RawInstant = programWake ?? .max
    wakeProgram()
    if isPublished { programWake = min(planned, stack.now + Self.wakeUpTime) }
  }

  func begin(_ fault: NameFault) {
    nameView.begin(fault)
    hideFailingNames()
  }

  func end(_ fault: NameFault) {
    nameView.end(fault)
    hideFailingNames()
  }

  func move(hostname: Int, to node: Int, entry: Int) {
    nameView.move(hostname, to: node, entry: entry)
  }

  func setRates(_ rates: [Int64?]) { middlebox.rates = rates }

  func takeNetworkStrikes() -> [NetworkStrike] {
    defer { (middlebox.strikes, nameView.strikes) = ([], []) }
    return middlebox.strikes + nameView.strikes
  }

  /// Comments out exactly those lines of `/etc/hosts` whose names are to fail, so that look-ups go to the simulated
  /// name server.
  ///
  /// The file is changed in place, which an overlay shows at once. Lines that Orrery has not written stay.
  func hideFailingNames() {
    guard let path = files.layer?.path(ofSetting: "hosts"),
      FileTree.status(of: path)?.isRegular == true,
      let file = Descriptor.open(path, flags: O_RDWR | O_NOFOLLOW)
    else { return }
    let failing: [[UInt8]] = NodeSettings.addresses(of: plan)
      .filter { nameView.isFailing($0.name.lowercased()) }.map { Array($0.line.utf8) }
    let old: [UInt8] = file.bytes(at: 0, count: file.status.st_size)
    let lines: [[UInt8]] = old.split(separator: 10, omittingEmptySubsequences: false).map { line in
      let plain: [UInt8] = Array(line.trimmingPrefix(Self.hidingMark))
      return failing.contains(plain) ? Self.hidingMark + plain : plain
    }
    let new: [UInt8] = Array(lines.joined(separator: [10]))
    if new != old, file.put(new, at: 0) { ftruncate(file.number, new.count) }
  }
}
#endif
