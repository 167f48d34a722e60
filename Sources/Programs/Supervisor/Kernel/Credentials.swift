#if os(Linux)
import OrreryDisk
import OrreryPlatform

/// The simulated user IDs, group IDs and capabilities of one process of a real server.
///
/// The process's user namespace has only one real user, so these decide what system calls report but not which files
/// can be opened. Linux keeps them for each thread; libc and Go change all threads alike, so a process has one set.
struct Credentials {
  /// The arguments of `setuid`, `setreuid` or `setresuid`, or of the same calls for groups; nil leaves an ID unchanged.
  enum Change {
    case one(UInt32)
    case two(real: UInt32?, effective: UInt32?)
    case three(real: UInt32?, effective: UInt32?, saved: UInt32?)
  }

  /// The real, effective, saved and file system IDs of a user, or of a group.
  struct Identifiers {
    var real: UInt32
    var effective: UInt32
    var saved: UInt32
    /// The file system ID, which owns the files that the process creates.
    var files: UInt32

    init(all: UInt32) { (real, effective, saved, files) = (all, all, all, all) }

    func has(_ identifier: UInt32) -> Bool { [real, effective, saved].contains(identifier) }

    /// Returns the IDs after a `setuid`-like change, or nil if the change needs a privilege that is lacking.
    func after(_ change: Change, isPrivileged: Bool) -> Identifiers? {
      var (new, isAllowed): (Identifiers, Bool) = (self, false)
      switch change {
      case .one(let all):
        new.effective = all
        if isPrivileged { new = Identifiers(all: all) }
        isAllowed = all == real || all == saved
      case .two(let first, let second):
        (new.real, new.effective) = (first ?? real, second ?? effective)
        if first != nil || second ?? real != real { new.saved = new.effective }
        isAllowed = [real, effective].contains(new.real) && has(new.effective)
      case .three(let first, let second, let third):
        (new.real, new.effective, new.saved) = (first ?? real, second ?? effective, third ?? saved)
        isAllowed = [new.real, new.effective, new.saved].allSatisfy(has)
      }
      new.files = new.effective
      return isPrivileged || isAllowed ? new : nil
    }
  }

  /// The Linux capabilities that the supervisor checks; the raw values are those of `CAP_CHOWN` and the other
  /// constants.
  enum Capability: UInt64 {
    case changeOwner = 0, overrideModes = 1, kill = 5, setGroup = 6, setUser = 7
    case administerNetwork = 12, rawSockets = 13, lockMemory = 14, changeRoot = 18, administer = 21
    case raisePriority = 23, raiseLimits = 24, makeDevice = 27
  }

  /// The process's user IDs; as on Linux, changing them from or to root drops or restores capabilities.
  var users: Identifiers {
    didSet {
      if oldValue.has(0), !users.has(0), !keepsCapabilities { (permitted, effective) = (0, 0) }
      guard (oldValue.effective == 0) != (users.effective == 0) else { return }
      effective = users.effective == 0 ? permitted : 0
    }
  }
  var groups: Identifiers
  /// The IDs of the supplementary groups, sorted.
  var supplementary: [UInt32] = []
  /// The permitted capabilities as a bit mask, which limits those that the real kernel reports.
  var permitted: UInt64
  var effective: UInt64
  /// Whether the capabilities survive a change from root to another user, as `PR_SET_KEEPCAPS` asks.
  var keepsCapabilities: Bool = false

  init(of user: uid_t) {
    (users, groups) = (Identifiers(all: user), Identifiers(all: user))
    (permitted, effective) = user == 0 ? (.max, .max) : (0, 0)
  }

  func can(_ capability: Capability) -> Bool { effective >> capability.rawValue & 1 != 0 }

  func maySignal(_ other: Credentials) -> Bool {
    can(.kill)
      || [other.users.real, other.users.saved].contains {
        $0 == users.real || $0 == users.effective
      }
  }

  /// Whether a process with these credentials may change a file's owner and group from `old` to `new`.
  func mayChange(_ old: FileAttributes.Owner, to new: FileAttributes.Owner) -> Bool {
    can(.changeOwner)
      || old.user == users.files && new.user == old.user
        && (supplementary + [old.group, groups.files]).contains(new.group)
  }

  mutating func noteExec() {
    (users.saved, groups.saved) = (users.effective, groups.effective)
    users.files = users.effective
    groups.files = groups.effective
    (permitted, effective) = (users.has(0) ? .max : 0, users.effective == 0 ? .max : 0)
    keepsCapabilities = false
  }
}
#endif
