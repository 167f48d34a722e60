#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Handles the control messages of real Unix sockets, which pass open files (`SCM_RIGHTS`) and process credentials.
///
/// For a simulated file the real kernel passes the real descriptor that stands for it, and the supervisor links the
/// receiver's copy to the simulated file.
struct PassingCalls: CallHandler {
  let call: CallContext

  /// Lets the real kernel execute a `sendmsg` with control messages, and records the simulated files that they pass.
  func send(_ messages: [ControlMessage], of transfer: Transfer) -> Treatment {
    kernel.scheduler.noteChange()
    guard let buffer = transfer.controlBuffer(in: thread) else { return .execute }
    var passengers: [FilesInFlight.Passenger] = []
    for number in messages.flatMap(\.descriptors) {
      guard let file = process.files[number], file.hasOwnState else { continue }
      guard let copy = try? process.copy(of: number),
        let passenger = FilesInFlight.Passenger(file, placeholder: copy)
      else { return kernel.refuse("SCM_RIGHTS", with: ETOOMANYREFS) }
      passengers.append(passenger)
    }
    // The kernel checks the IDs, so the real ones are in the program's memory for the time of the call.
    replaceIdentifiers(in: messages, at: buffer, by: kernel.table.realIdentifier(of:))
    let credentials: [ControlMessage] = messages.filter(\.hasCredentials)
    if let user = kernel.host?.user {
      for message in credentials {
        thread.write(all: [user, user], to: buffer.advanced(by: message.offset + 4).cast())
      }
    }
    return .rewrite { result in
      for message in credentials {
        thread.write(all: Array(message.data), to: buffer.advanced(by: message.offset))
      }
      if result >= 0 { process.files.inFlight.passengers += passengers }
      return result
    }
  }

  /// Lets the real kernel execute a read of a Unix socket, and tracks the passed descriptors that it delivers or
  /// discards.
  func receive(into transfer: Transfer) -> Treatment {
    kernel.scheduler.noteChange()
    guard let buffer = transfer.controlBuffer(in: thread) else { return executeRelease() }
    return .rewrite { result in
      guard result >= 0 else { return result }
      let messages: [ControlMessage] = transfer.controlMessages(in: thread)
      replaceIdentifiers(in: messages, at: buffer, by: kernel.table.virtualIdentifier(ofProcess:))
      for message in messages where message.hasCredentials {
        let sender = kernel.table.existingProcess(named: message.data.integer(pid_t.self))
        guard let own = sender?.credentials else { continue }
        let pointer: Pointer<uid_t> = buffer.advanced(by: message.offset + 4).cast()
        thread.write(all: [own.users.real, own.groups.real], to: pointer)
      }
      for number in messages.flatMap(\.descriptors) {
        adopt(number, isPeeking: transfer.flags & MSG_PEEK != 0)
      }
      process.files.inFlight.dropLostPassengers()
      return result
    }
  }

  private func adopt(_ number: Int32, isPeeking: Bool) {
    process.files[number] = nil
    guard !process.files.inFlight.passengers.isEmpty, let copy = try? process.copy(of: number),
      let file = process.files.inFlight.arrival(of: copy, isPeeking: isPeeking)
    else { return }
    process.files[number] = file
  }

  private func replaceIdentifiers(
    in messages: [ControlMessage], at buffer: Pointer<UInt8>, by replace: (pid_t) -> pid_t
  ) {
    for message in messages where message.hasCredentials {
      let pointer: Pointer<pid_t> = buffer.advanced(by: message.offset).cast()
      thread.write(replace(message.data.integer(pid_t.self)), to: pointer)
    }
  }
}

extension CallHandler {
  /// Lets the real kernel execute a call that may close descriptors, and then closes any simulated socket that was sent
  /// by `SCM_RIGHTS` and has become impossible to receive.
  func executeRelease() -> Treatment {
    guard !process.files.inFlight.passengers.isEmpty else { return executeChange() }
    return .rewrite { result in
      process.files.inFlight.dropLostPassengers()
      kernel.scheduler.noteChange()
      return result
    }
  }
}
#endif
