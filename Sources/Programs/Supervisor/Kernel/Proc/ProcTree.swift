#if os(Linux)
import Determinism
import OrreryPlatform

/// A node's simulated `/proc` and `/sys`, as one thread sees them at one instant.
///
/// Nothing in them may differ between two runs of a seed, so they copy from the real `/proc` only those parts that the
/// program itself has decided.
struct ProcTree {
  let kernel: SimulatedKernel
  let host: Host
  let reader: TracedThread

  var machine: Machine { Machine(of: host) }

  var root: ProcEntry {
    .listing {
      [
        ("proc", .folder(list: list, find: find)),
        ("sys", .listing { DeviceFiles(tree: self).entries }),
      ]
    }
  }

  /// The processes that `/proc` lists: those that live, and the zombies that a living parent has yet to reap.
  var processes: [TracedProcess] { kernel.table.processes.filter(kernel.table.exists) }

  /// The real, effective, saved and file system IDs of a process, and its supplementary groups.
  func identity(of process: TracedProcess) -> (users: [uid_t], groups: [gid_t], others: [gid_t]) {
    let own: Credentials = process.credentials ?? host.credentials
    let all = { (kind: Credentials.Identifiers) in
      [kind.real, kind.effective, kind.saved, kind.files]
    }
    return (all(own.users), all(own.groups), own.supplementary)
  }

  private func list() -> ProcEntry.Listing {
    fixedEntries + processes.map { ("\($0.virtualIdentifier)", folder(of: $0, thread: nil)) }
  }

  /// Looks up a name directly below `/proc`; as on Linux, a thread has a folder there that is not listed.
  private func find(_ name: String) -> ProcEntry? {
    guard let number = pid_t(name), String(number) == name else {
      return fixedEntries.first { $0.name == name }?.entry
    }
    // A container's init passes everything on to the main process.
    if number == 1, host.container != nil, host.layout.settings.hasInit, let main = processes.first
    {
      return .link("\(main.virtualIdentifier)")
    }
    if let process = processes.first(where: { $0.virtualIdentifier == number }) {
      return folder(of: process, thread: nil)
    }
    return kernel.table.threads.first { $0.virtualIdentifier == number }
      .map { folder(of: $0.process, thread: $0) }
  }

  private func folder(of process: TracedProcess, thread: TracedThread?) -> ProcEntry {
    .listing { TaskFiles(of: process, thread: thread, in: self).entries(withTasks: true) }
  }

  private var fixedEntries: ProcEntry.Listing {
    let own: pid_t = reader.process.virtualIdentifier
    let links: ProcEntry.Listing = [
      ("mounts", .link("self/mounts")), ("net", .link("self/net")), ("self", .link("\(own)")),
      ("thread-self", .link("\(own)/task/\(reader.virtualIdentifier)")),
    ]
    return MachineFiles(tree: self).entries + links
  }
}
#endif
