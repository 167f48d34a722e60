/// Decodes ZooKeeper's client protocol: sessions, operations on znodes, and the events of watches.
struct ZooKeeperDecoder: WireDecoder {
  /// The largest size that is taken for a frame's, which is far above the server's default limit of 1 MB.
  private static let largest: Int = 1 << 26
  private static let eventXID: Int = -1
  private static let setWatchesXID: Int = -8
  private static let events: [String] =
    "NodeCreated NodeDeleted NodeDataChanged NodeChildrenChanged".entries

  /// Whether the client, and whether the server, has sent its first frame, which has no header.
  private var hasBegun: [Bool]
  /// The operations of the unanswered requests by their xids, since a reply does not repeat its operation.
  private var open: [Int: ZooKeeperOperation] = [:]

  init(hasConnected: Bool = false) { hasBegun = [hasConnected, hasConnected] }

  /// Whether some bytes begin with a request to connect; older clients omit its last byte, the read-only flag.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    guard let size = cursor.bigEndian(4), cursor.bigEndian(4) == 0, cursor.take(8) != nil,
      let timeout = cursor.signed(4), cursor.take(8) != nil, let password = cursor.signed(4)
    else { return false }
    return timeout > 0 && [0, 16].contains(password) && [28, 29].contains(size - password)
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    guard let size = cursor.bigEndian(4), size < Self.largest else { return nil }
    guard var body = cursor.take(size).map(ByteCursor.init) else {
      return cursor.cutShort(of: size)
    }
    let side: Int = isRequest ? 0 : 1
    guard hasBegun[side] else {
      hasBegun[side] = true
      return Self.connect(from: &body, isRequest: isRequest)
    }
    guard let xid = body.signed(4) else { return nil }
    return isRequest ? request(xid, from: &body) : reply(xid, from: &body)
  }

  private static func connect(from body: inout ByteCursor, isRequest: Bool) -> Decoded? {
    guard body.take(isRequest ? 12 : 4) != nil, let timeout = body.signed(4),
      let id = body.bigEndian(8)
    else { return nil }
    guard isRequest || timeout > 0 else {
      return Decoded("session expired", error: ReplyError("SessionExpired", is: .failure))
    }
    let session: String = ZooKeeperReader.session(id)
    let request: String = id == 0 ? "connect new session" : "connect resumes \(session)"
    _ = body.juteBytes()
    let mode: String = !isRequest && body.bigEndian(1) == 1 ? ", read-only" : ""
    return Decoded(
      "\(isRequest ? request : session), timeout \(timeout) ms\(mode)",
      operation: isRequest ? "connect" : nil, meaning: .upkeep)
  }

  private mutating func request(_ xid: Int, from body: inout ByteCursor) -> Decoded? {
    guard let code = body.signed(4) else { return nil }
    open[xid] = ZooKeeperOperation(rawValue: code)
    guard let operation = open[xid] else { return Decoded("operation \(code)", call: xid) }
    var reader: ZooKeeperReader = ZooKeeperReader(cursor: body)
    reader.read(request: operation)
    var decoded: Decoded = Decoded(
      reader.phrase.text, as: operation.role, call: Self.call(xid), operation: "\(operation.plain)",
      key: reader.key, meaning: RequestMeaning(reader.effect))
    decoded.setsWatch = reader.setsWatch
    return decoded
  }

  private mutating func reply(_ xid: Int, from body: inout ByteCursor) -> Decoded? {
    guard body.take(8) != nil, let code = body.signed(4) else { return nil }
    guard xid != Self.eventXID else {
      guard let type = body.signed(4), body.take(4) != nil, let path = body.juteBytes() else {
        return nil
      }
      let name: String = Self.events.at(type - 1) ?? "\(type)"
      return Decoded(
        "event \(name) \(path.printable)", as: .oneWay, operation: name, key: path.printable)
    }
    // Several requests may be open under one of the reserved xids.
    let operation: ZooKeeperOperation? = xid < 0 ? open[xid] : open.removeValue(forKey: xid)
    var reader: ZooKeeperReader = ZooKeeperReader(cursor: body)
    reader.read(reply: operation, code: code)
    return Decoded(
      reader.phrase.text, as: operation?.role ?? .ordinary, error: reader.error,
      call: Self.call(xid), key: reader.key)
  }

  /// The call ID for an xid.
  ///
  /// A long list of watches is restored by several requests that share one xid, so those get none and pair by order.
  private static func call(_ xid: Int) -> Int? { xid == setWatchesXID ? nil : xid }
}

private enum ZooKeeperOperation: Int {
  case closeSession = -11
  case create = 1
  case delete, exists, getData, setData, getACL, setACL, getChildren, sync
  case ping = 11
  case getChildren2, check, multi, create2, reconfig, checkWatches, removeWatches
  case createContainer, deleteContainer, createTTL, multiRead
  case auth = 100
  case setWatches, sasl, getEphemerals, getAllChildrenNumber, setWatches2, addWatch, whoAmI

  /// The basic operation of which this one is a variant, such as `create` for `createTTL`.
  var plain: ZooKeeperOperation {
    switch self {
    case .create2, .createContainer, .createTTL: .create
    case .getChildren2: .getChildren
    case .setWatches2: .setWatches
    case .multiRead: .multi
    default: self
    }
  }

  var role: CapturedMessage.Role { [.ping, .auth, .sasl].contains(self) ? .handshake : .ordinary }

  /// What the operation does unless its arguments say otherwise; a `multi` does what its parts do.
  var effect: RequestEffect {
    switch self {
    case .ping, .auth, .sasl, .setWatches, .setWatches2, .removeWatches, .multi, .multiRead: .upkeep
    case .exists, .getData, .getACL, .getChildren, .getChildren2, .sync, .check, .checkWatches,
      .getEphemerals, .getAllChildrenNumber, .addWatch, .whoAmI:
      .reads
    // The end of a session deletes its ephemeral znodes.
    case .setData, .setACL, .closeSession: .overwrites
    case .create, .create2, .createContainer, .createTTL, .delete, .deleteContainer, .reconfig:
      .writesOnce
    }
  }
}

/// Reads the body of one ZooKeeper message into its text.
///
/// It shows no ACL, since that may hold the digest of a password.
private struct ZooKeeperReader {
  /// How many children of a znode are shown; more would not fit into a message's text.
  private static let mostChildren: Int = 16
  private static let noNode: Int = -101
  /// The words for the modes of `create`, indexed by their numbers.
  private static let modes: [String] = [
    "", "ephemeral", "sequential", "ephemeral sequential", "container", "ttl", "sequential ttl",
  ]
  /// The modes in which each `create` makes a znode with a new number.
  private static let sequentialModes: [Int] = [2, 3, 6]
  /// The errors that answer about the data: NoNode, BadVersion, NoChildrenForEphemerals, NodeExists and NotEmpty.
  private static let verdicts: [Int] = [noNode, -103, -108, -110, -111]
  private static let errors: [Int: String] = [
    -1: "SystemError", -2: "RuntimeInconsistency", -3: "DataInconsistency", -4: "ConnectionLoss",
    -5: "MarshallingError", -6: "Unimplemented", -7: "OperationTimeout", -8: "BadArguments",
    -12: "UnknownSession", -13: "NewConfigNoQuorum", -14: "ReconfigInProgress", -101: "NoNode",
    -102: "NoAuth", -103: "BadVersion", -108: "NoChildrenForEphemerals", -110: "NodeExists",
    -111: "NotEmpty", -112: "SessionExpired", -114: "InvalidACL", -115: "AuthFailed",
    -118: "SessionMoved", -119: "NotReadOnly", -121: "NoWatcher", -122: "RequestTimeout",
    -123: "ReconfigDisabled", -125: "QuotaExceeded", -127: "Throttled",
  ]

  var cursor: ByteCursor
  var phrase: Phrase = Phrase()
  var effect: RequestEffect = .upkeep
  var error: ReplyError?
  /// The first path of a request; of a reply, the created path or the child with the lowest sequence number.
  var key: String?
  var setsWatch: Bool = false

  static func session(_ id: Int) -> String {
    "session 0x" + String(UInt(bitPattern: id), radix: 16)
  }

  mutating func read(request operation: ZooKeeperOperation, after separator: String = " ") {
    phrase.add("\(operation.plain)", after: separator)
    effect = max(effect, operation.effect)
    switch operation.plain {
    case .closeSession, .ping, .auth, .sasl, .reconfig, .whoAmI: break
    case .multi:
      var separator: String = " "
      while let part = nextPart().flatMap(ZooKeeperOperation.init), part.plain != .multi {
        read(request: part, after: separator)
        separator = "; "
      }
    case .setWatches:
      _ = cursor.take(8)
      while !cursor.rest.isEmpty, let paths = strings() {
        for path in paths { add(path: path) }
      }
    default: read(argumentsOf: operation)
    }
  }

  private mutating func read(argumentsOf operation: ZooKeeperOperation) {
    add(path: cursor.juteBytes())
    let data: ArraySlice<UInt8>? =
      [.create, .setData].contains(operation.plain) ? cursor.juteBytes() : nil
    switch operation.plain {
    case .create:
      for _ in 0..<max(0, cursor.signed(4) ?? 0) {
        guard cursor.take(4) != nil, cursor.juteBytes() != nil, cursor.juteBytes() != nil else {
          return
        }
      }
      let mode: Int? = cursor.signed(4)
      phrase.add(mode.flatMap(Self.modes.at))
      if let mode, Self.sequentialModes.contains(mode) { effect = .accumulates }
      if operation == .createTTL { phrase.add(cursor.signed(8).map { "\($0) ms" }) }
    case .delete, .setData, .check:
      guard let version = cursor.signed(4), version != -1 else { break }
      phrase.add("if version \(version)")
      if operation == .setData { effect = max(effect, .writesOnce) }
    case .exists, .getData, .getChildren:
      let isWatched: Bool = cursor.bigEndian(1) == 1
      setsWatch = setsWatch || isWatched
      phrase.add("watch", if: isWatched)
    default: break
    }
    phrase.add(payload: data)
  }

  mutating func read(reply operation: ZooKeeperOperation?, code: Int) {
    guard code == 0 else {
      // NoNode is the ordinary way in which `exists` says no.
      if operation != .exists || code != Self.noNode { error = Self.error(code) }
      return phrase.add(Self.error(code).name)
    }
    guard operation?.plain == .multi else { return read(resultOf: operation) }
    var number: Int = 0
    while let type = nextPart() {
      number += 1
      if type != -1 {
        read(resultOf: ZooKeeperOperation(rawValue: type))
      } else if let code = cursor.signed(4), code != 0, error == nil || operation == .multiRead {
        // The other operations of a failed transaction only say that they were not applied.
        phrase.add("\(Self.error(code).name) in operation \(number)", after: "; ")
        error = error ?? Self.error(code)
      }
    }
    phrase.add("OK", if: number == 0)
  }

  private mutating func read(resultOf operation: ZooKeeperOperation?) {
    switch operation?.plain {
    case .create: add(path: cursor.juteBytes(), after: "; ")
    case .exists, .setData: phrase.add(stat(), after: "; ")
    case .getData:
      let data: ArraySlice<UInt8>? = cursor.juteBytes()
      phrase.add(stat(), after: "; ")
      phrase.add(payload: data)
    case .getChildren: if let names = strings() { add(children: names) }
    case .getAllChildrenNumber: phrase.add(cursor.signed(4).map { "\($0)" }, after: "; ")
    default: phrase.add("OK", after: "; ")
    }
    if operation?.plain == .create, operation != .create { _ = stat() }
  }

  /// Reads the header of the next part of a `multi`, and returns that part's type; nil after the last part.
  private mutating func nextPart() -> Int? {
    cursor.signed(4).flatMap { cursor.take(5)?.first == 0 ? $0 : nil }
  }

  /// Reads a znode's Stat, and returns its version and, for an ephemeral znode, its owner.
  private mutating func stat() -> String? {
    guard cursor.take(32) != nil, let version = cursor.signed(4), cursor.take(8) != nil,
      let owner = cursor.bigEndian(8), cursor.take(16) != nil
    else { return nil }
    return "version \(version)" + (owner == 0 ? "" : " of \(Self.session(owner))")
  }

  private mutating func strings() -> [ArraySlice<UInt8>]? {
    guard let count = cursor.signed(4) else { return nil }
    var all: [ArraySlice<UInt8>] = []
    while all.count < count {
      guard let next = cursor.juteBytes() else { return nil }
      all.append(next)
    }
    return all
  }

  /// Adds the children with the lowest sequence numbers, in order, since the lowest holds the lock in ZooKeeper's lock
  /// recipe.
  private mutating func add(children names: [ArraySlice<UInt8>]) {
    guard !names.isEmpty else { return phrase.add("no children", after: "; ") }
    var first: [(sequence: Int, name: String)] = []
    for name in names {
      let isNumbered: Bool = name.suffix(10).count { (48...57).contains($0) } == 10
      let child: (Int, String) = (isNumbered ? name.suffix(10).number() ?? 0 : .max, name.printable)
      first.insert(child, at: first.firstIndex { child < $0 } ?? first.count)
      if first.count > Self.mostChildren { first.removeLast() }
    }
    let list: String = first.map(\.name).joined(separator: " ")
    let count: String = names.count == 1 ? "1 child" : "\(names.count) children"
    key = key ?? first[0].name
    phrase.add("\(count): \(list)\(names.count > first.count ? " ..." : "")", after: "; ")
  }

  private mutating func add(path: ArraySlice<UInt8>?, after separator: String = " ") {
    let text: String? = path?.printable
    key = key ?? text
    phrase.add(text, after: separator)
  }

  private static func error(_ code: Int) -> ReplyError {
    ReplyError(errors[code] ?? "error \(code)", is: verdicts.contains(code) ? .verdict : .failure)
  }
}

extension ByteCursor {
  /// Takes a string or buffer of Jute, ZooKeeper's encoding; null counts as empty.
  fileprivate mutating func juteBytes() -> ArraySlice<UInt8>? {
    signed(4).flatMap { take(max(0, $0)) }
  }
}
