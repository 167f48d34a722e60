#if os(Linux)
import OrreryDisk
import OrreryLinux

/// The supervisor's decision on a trapped system call.
enum Treatment {
  /// The real kernel executes the call unchanged; it is known not to block.
  case execute
  /// The real kernel executes the call, or another one, with some arguments replaced; `finish` maps the result.
  case rewrite(call: RealCall? = nil, arguments: [Int: Int] = [:], finish: (Int) -> Int = { $0 })
  /// The call is skipped, and returns this result, which for a failure is a negated errno.
  case answer(Int)
  /// A signal interrupts the call, which restarts after a handler with `SA_RESTART`, or after any handler if
  /// `restartsAlways`.
  case interrupt(restartsAlways: Bool = false)
  /// The call blocks: the thread stays in its ptrace stop, and the call is decided again when the wait may be over.
  case hold(TracedThread.Wait)
  /// The thread stays stopped until the simulation's time has caught up with the program's clock, which may run ahead
  /// of it.
  ///
  /// Then the call is decided again.
  case postpone

  static func failure(_ code: Int32) -> Treatment { .answer(-Int(code)) }

  /// The decision to let the real kernel execute a system call, and to pass its result to `change`, the simulated
  /// disk's record of it.
  ///
  /// `arguments` has replacements for the call's arguments, by index.
  static func recording(_ change: DiskChange, arguments: [Int: Int] = [:]) -> Treatment {
    .rewrite(arguments: arguments) { result in
      change.finish(result)
      return result
    }
  }

  /// Returns this decision on a system call, extended to run `work` with the call's result if the call succeeds.
  func onSuccess(_ work: @escaping (Int) -> Void) -> Treatment {
    switch self {
    case .execute: return Treatment.rewrite().onSuccess(work)
    case .rewrite(let call, let arguments, let finish):
      return .rewrite(call: call, arguments: arguments) { real in
        let result: Int = finish(real)
        if result >= 0 { work(result) }
        return result
      }
    case .answer(let result) where result >= 0:
      work(result)
      return self
    default: return self
    }
  }
}
#endif
