#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles the calls that read and change a process's simulated user IDs, group IDs and capabilities.
struct UserCalls: ServerCallHandler {
  /// Whether a call is about user IDs or group IDs.
  enum Kind {
    case user, group

    fileprivate var field: WritableKeyPath<Credentials, Credentials.Identifiers> {
      self == .user ? \.users : \.groups
    }

    fileprivate var capability: Credentials.Capability { self == .user ? .setUser : .setGroup }
  }

  /// The first argument of `capget` and `capset`, with the layout of `cap_user_header_t`.
  struct CapabilityHeader: BitwiseCopyable {
    let version: UInt32
    let process: pid_t

    /// How many `cap_user_data_t` structs go with this header in `capget` and `capset`: one in version 1, and two in
    /// later versions.
    var count: Int { version == 0x1998_0330 ? 1 : 2 }
  }

  /// 32 bits of each of a process's capability sets, with the layout of `cap_user_data_t`.
  struct CapabilityWords: BitwiseCopyable {
    var effective: UInt32
    var permitted: UInt32
    let inheritable: UInt32
  }

  /// The most supplementary groups of a process, which is Linux's `NGROUPS_MAX`.
  private static let mostGroups: Int32 = 65_536
  /// `PR_SET_KEEPCAPS`, `PR_SET_SECUREBITS` and `SO_PEERCRED`.
  private static let (keepCapabilities, setSecureBits, peer): (Int32, Int32, Int32) = (8, 28, 17)

  let call: CallContext

  var credentials: Credentials {
    get { process.credentials ?? host.credentials }
    nonmutating set { process.credentials = newValue }
  }

  /// The user or group ID in an argument; nil for -1, which leaves an ID unchanged.
  static func given(_ identifier: UInt32) -> UInt32? { identifier == .max ? nil : identifier }

  func read(_ field: KeyPath<Credentials, UInt32>) -> Treatment {
    .answer(Int(credentials[keyPath: field]))
  }

  /// Handles `getresuid` and `getresgid`.
  func read(_ kind: Kind, into pointers: [Pointer<UInt32>]) -> Treatment {
    let own: Credentials.Identifiers = credentials[keyPath: kind.field]
    let isWritten: Bool = zip([own.real, own.effective, own.saved], pointers).allSatisfy {
      thread.write($0, to: $1)
    }
    return isWritten ? .answer(0) : .failure(EFAULT)
  }

  func change(_ kind: Kind, by change: Credentials.Change) -> Treatment {
    if case .one(.max) = change { return .failure(EINVAL) }
    let old: Credentials.Identifiers = credentials[keyPath: kind.field]
    guard let new = old.after(change, isPrivileged: credentials.can(kind.capability)) else {
      return .failure(EPERM)
    }
    credentials[keyPath: kind.field] = new
    return .answer(0)
  }

  /// Handles `setfsuid` and `setfsgid`, which return the old ID and never fail.
  func changeForFiles(_ kind: Kind, to identifier: UInt32) -> Treatment {
    let old: Credentials.Identifiers = credentials[keyPath: kind.field]
    if identifier != .max, credentials.can(kind.capability) || old.has(identifier) {
      credentials[keyPath: kind.field].files = identifier
    }
    return .answer(Int(old.files))
  }

  func readGroups(into list: Pointer<UInt32>, room: Int32) -> Treatment {
    let groups: [UInt32] = credentials.supplementary
    guard room != 0 else { return .answer(groups.count) }
    guard room >= groups.count else { return .failure(EINVAL) }
    return thread.write(all: groups, to: list) ? .answer(groups.count) : .failure(EFAULT)
  }

  func setGroups(to list: Pointer<UInt32>, count: Int32) -> Treatment {
    guard credentials.can(.setGroup) else { return .failure(EPERM) }
    guard (0...Self.mostGroups).contains(count) else { return .failure(EINVAL) }
    guard let groups = thread.read(Int(count), at: list) else { return .failure(EFAULT) }
    guard !groups.contains(.max) else { return .failure(EINVAL) }
    credentials.supplementary = groups.sorted()
    return .answer(0)
  }

  /// Executes `prctl`, and notes the options that keep capabilities through a change of user.
  func control(_ option: Int32, value: Int) -> Treatment {
    // `PR_SET_PDEATHSIG`, `PR_GET_PDEATHSIG` and `PR_SET_CHILD_SUBREAPER` act on the real parents.
    if process.isRestored, [1, 2, 36].contains(option) {
      kernel.host?.branch?.giveUp(because: "a process calls prctl about its parent or children")
    }
    guard option == Self.keepCapabilities || option == Self.setSecureBits else { return .execute }
    // `SECBIT_KEEP_CAPS` or `SECBIT_NO_SETUID_FIXUP`.
    let keeps: Bool = option == Self.keepCapabilities ? value != 0 : value & 0x14 != 0
    return Treatment.execute.onSuccess { _ in credentials.keepsCapabilities = keeps }
  }

  /// Handles `capget`, masking the real capabilities with the virtual ones.
  func readCapabilities(
    _ pointer: Pointer<CapabilityHeader>, into sets: Pointer<CapabilityWords>
  ) -> Treatment {
    guard let header = thread.read(pointer), !sets.isNull, header.process >= 0 else {
      return .execute
    }
    let target: TracedProcess? =
      header.process == 0 ? process : kernel.table.existingProcess(named: header.process)
    guard let target else { return .failure(ESRCH) }
    let shown: Credentials = target.credentials ?? host.credentials
    return execute(header, at: pointer, naming: target.identifier).onSuccess { _ in
      guard var words = thread.read(header.count, at: sets) else { return }
      for half in words.indices {
        words[half].effective &= UInt32(truncatingIfNeeded: shown.effective >> (32 * half))
        words[half].permitted &= UInt32(truncatingIfNeeded: shown.permitted >> (32 * half))
      }
      thread.write(all: words, to: sets)
    }
  }

  /// Handles `capset`, and records the new virtual capabilities.
  func setCapabilities(
    _ pointer: Pointer<CapabilityHeader>, to sets: Pointer<CapabilityWords>
  ) -> Treatment {
    guard let header = thread.read(pointer), let words = thread.read(header.count, at: sets) else {
      return .execute
    }
    let effective: UInt64 = words.reversed().reduce(0) { $0 << 32 | UInt64($1.effective) }
    let permitted: UInt64 = words.reversed().reduce(0) { $0 << 32 | UInt64($1.permitted) }
    guard header.process == 0 || kernel.table.thread(named: header.process) === thread,
      permitted & ~credentials.permitted == 0
    else { return .failure(EPERM) }
    return execute(header, at: pointer, naming: 0).onSuccess { _ in
      credentials.effective = effective
      credentials.permitted = permitted
    }
  }

  /// Executes `capget` or `capset` with a real process ID in its header for the duration of the call.
  private func execute(
    _ header: CapabilityHeader, at pointer: Pointer<CapabilityHeader>, naming real: pid_t
  ) -> Treatment {
    guard header.process != 0 else { return .execute }
    thread.write(real, to: pointer.field(\.process))
    return .rewrite { result in
      thread.write(header.process, to: pointer.field(\.process))
      return result
    }
  }

  /// Extends the handling of a `getsockopt` call so that `SO_PEERCRED` returns the simulated process, user and group
  /// IDs of the socket's peer.
  func disguisingPeer(after treatment: Treatment) -> Treatment {
    guard call[1] == SOL_SOCKET, call[2] == Self.peer else { return treatment }
    let (pointer, size): (Pointer<UInt32>, Pointer<Int32>) = (call[3], call[4])
    return treatment.onSuccess { _ in
      guard thread.read(size) == 12, let named = thread.read(pointer).map(pid_t.init(bitPattern:)),
        let other = kernel.table.processes.last(where: {
          $0.identifier == named || $0.virtualIdentifier == named
        })
      else { return }
      let shown: Credentials = other.credentials ?? host.credentials
      thread.write(
        all: [UInt32(other.virtualIdentifier), shown.users.effective, shown.groups.effective],
        to: pointer)
    }
  }
}
#endif
