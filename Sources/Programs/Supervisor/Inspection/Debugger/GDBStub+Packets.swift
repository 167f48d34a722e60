#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The answers to gdb's packets, none of which can change the run.
extension GDBStub {
  private static let features: String = """
    PacketSize=\(String(GDBLink.longestPacket, radix: 16));QStartNoAckMode+;QPassSignals+;multiprocess+;swbreak+;\
    exec-events+;vContSupported+;qXfer:features:read+;qXfer:auxv:read+;qXfer:exec-file:read+;qXfer:threads:read+
    """
  private static let failure: String = "E01"

  /// Answers one of gdb's packets, and returns true if the packet lets the run go on.
  func answer(_ packet: Substring) -> Bool {
    guard let current = thread(selected) else { return true }
    if let actions = ["c", "s"].contains(packet) ? packet : packet.after("vCont;") {
      if resume(by: actions) { return true }
      link.send(Self.failure)
    } else if packet == "D" || packet.hasPrefix("D;") {
      link.send("OK")
      link.close()
    } else if packet == "k" || packet.hasPrefix("vKill;") {
      link.send("OK")
      TimeStampTrap.lift()
      debugger.listener(.killed)
    } else if let request = packet.after("qXfer:") {
      transfer(request.split(separator: ":", omittingEmptySubsequences: false), of: current)
    } else if let request = packet.after("vFile:") {
      let (text, data): (String, [UInt8]) = files.answer(request, as: current)
      link.send(text, data[...])
    } else {
      link.send(reply(to: packet, about: current))
      if packet == "QStartNoAckMode" { link.acknowledges = false }
    }
    return false
  }

  /// The reply to a packet that does not resume the run; an empty reply says that the packet is not supported.
  private func reply(to packet: Substring, about current: TracedThread) -> String {
    let rest: Substring = packet.dropFirst()
    switch packet.first {
    case "?": return stopReply
    case "g": return DebuggerRegisters.bytes(of: current.identifier).hexadecimal
    case "m":
      guard case let range = rest.hexadecimalNumbers, range.count == 2 else { return Self.failure }
      let count: Int = min(range[1], GDBLink.longestPacket / 2)
      let bytes: [UInt8] = files.memory(range[0]..<range[0] + count, of: current)
      return bytes.isEmpty ? Self.failure : bytes.hexadecimal
    case "G", "P", "M", "X":
      debugger.listener(.refusedWrite)
      return "E.orrery refuses writes, which would change the run"
    case "H":
      guard let named = threads(named: rest.dropFirst()) else { return Self.failure }
      if rest.first == "g", let first = named.first { selected = first }
      return "OK"
    case "T": return threads(named: rest) == nil ? Self.failure : "OK"
    case "Z", "z": return set(rest, isOn: packet.first == "Z", in: current)
    default: return reply(toQuery: packet, about: current)
    }
  }

  private func reply(toQuery packet: Substring, about current: TracedThread) -> String {
    switch packet.prefix(while: { $0 != ":" }) {
    case "qSupported": return Self.features
    case "QStartNoAckMode": return "OK"
    case "QPassSignals":
      let numbers: Substring = packet.drop { $0 != ":" }.dropFirst()
      passedSignals = numbers.split(separator: ";").flatMap(\.hexadecimalNumbers)
      return "OK"
    case "vCont?": return "vCont;c;C;s;S"
    // So gdb detaches when it quits, and the run goes on to its verdict.
    case "qAttached": return "1"
    case "qC": return "QC" + name(of: current)
    default: return ""
    }
  }

  /// Parses a thread ID of gdb's protocol into one thread, or none for "any" and "all"; nil if there is no such thread.
  private func threads(named text: Substring) -> [pid_t]? {
    let number: Substring =
      text.hasPrefix("p") ? text.drop { $0 != "." }.dropFirst() : text
    guard !["", "0", "-1"].contains(number) else { return [] }
    return pid_t(number, radix: 16).flatMap(thread).map { [$0.virtualIdentifier] }
  }

  /// Records the continue and step actions of a `vCont` packet; returns false if they are malformed.
  private func resume(by actions: Substring) -> Bool {
    var next: Order = Order(shown: [])
    var hasOwnSignal: Bool = false
    for action in actions.split(separator: ";", omittingEmptySubsequences: false) {
      let verb: Substring = action.prefix { $0 != ":" }
      guard let letter = verb.first, "cCsS".contains(letter),
        let signal = letter.isLowercase && verb.count == 1
          ? 0 : verb.dropFirst().hexadecimalNumbers.first,
        let named = threads(named: action.dropFirst(verb.count + 1))
      else { return false }
      hasOwnSignal = hasOwnSignal || ![0, lastSignal].contains(signal)
      next.shown = named.isEmpty ? nil : next.shown.map { $0 + named }
      guard "sS".contains(letter), let stepped = thread(named.first ?? selected) else { continue }
      next.step = (stepped.virtualIdentifier, stepped.isInCall ? nil : stepped.programCounter)
    }
    if hasOwnSignal { link.say("the signal is not sent, since it would change the run") }
    order = next
    return true
  }

  /// Sets or removes a breakpoint, or a watchpoint for writes or for all accesses.
  private func set(_ request: Substring, isOn: Bool, in current: TracedThread) -> String {
    guard case let numbers = request.hexadecimalNumbers, numbers.count == 3 else {
      return Self.failure
    }
    let (kind, address, size): (Int, Int, Int) = (numbers[0], numbers[1], numbers[2])
    if kind == 0 {
      let isReadable: Bool = threads.contains { $0.read(Pointer<UInt8>(address)) != nil }
      guard isReadable || !isOn else { return Self.failure }
      if isOn { breakpoints.insert(address) } else { breakpoints.remove(address) }
      return "OK"
    }
    guard kind == 2 || kind == 4 else { return "" }
    guard size <= 8 * Watchpoint.most else { return Self.failure }
    let points: [Watchpoint] = Watchpoint.covering(address..<address + size, seesReads: kind == 4)
    guard isOn else {
      for point in points {
        _ = watchpoints.firstIndex(of: point).map { watchpoints.remove(at: $0) }
      }
      return "OK"
    }
    let all: [Watchpoint] = watchpoints + points
    defer { Watchpoint.disarm(all, in: current.identifier) }
    guard all.count <= Watchpoint.most, Watchpoint.arm(all, in: current.identifier) else {
      return Self.failure
    }
    watchpoints = all
    return "OK"
  }

  /// Answers a `qXfer` packet, whose words are `OBJECT:read:ANNEX:OFFSET,LENGTH`, with a part of the object.
  private func transfer(_ words: [Substring], of current: TracedThread) {
    guard words.count == 4, words[1] == "read", let whole = object(words[0], of: current) else {
      return link.send("")
    }
    guard case let range = words[3].hexadecimalNumbers, range.count == 2 else {
      return link.send(Self.failure)
    }
    let part: ArraySlice<UInt8> = whole.dropFirst(range[0]).prefix(range[1])
    link.send(part.endIndex < whole.count ? "m" : "l", part)
  }

  /// The whole of an object that `qXfer` reads, such as the list of threads; nil for an unsupported one.
  ///
  /// No list of libraries is offered, since gdb finds those through the auxiliary vector.
  private func object(_ kind: Substring, of current: TracedThread) -> [UInt8]? {
    switch kind {
    case "features": return Array(DebuggerRegisters.targetDescription.utf8)
    case "auxv": return ProcessFile("auxv", of: current.identifier).bytes
    case "exec-file": return Array((executable ?? "").utf8)
    case "threads":
      let entries: [String] = threads.map { thread in
        let title: String = ProcessFile("comm", of: thread.identifier).text.filter {
          $0.isASCII && ($0.isLetter || $0.isNumber || " -_.:/#".contains($0))
        }
        let process: pid_t = thread.process.virtualIdentifier
        let note: String =
          process == threads.first?.process.virtualIdentifier ? "" : "fork \(process)"
        return "<thread id=\"\(name(of: thread))\" name=\"\(title)\">\(note)</thread>"
      }
      return Array("<threads>\(entries.joined())</threads>".utf8)
    default: return nil
    }
  }
}

extension Substring {
  /// The rest of this text after a prefix; nil if it does not begin with that.
  fileprivate func after(_ prefix: String) -> Substring? {
    hasPrefix(prefix) ? dropFirst(prefix.count) : nil
  }
}
#endif
