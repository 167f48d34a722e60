#if os(Linux)
import OrreryDisk
import OrreryLinux

/// What becomes of a trapped call.
enum Treatment {
  /// The kernel executes it; it is known not to wait.
  case execute
  /// The kernel executes it, or another call, with some arguments replaced; `finish` maps the result.
  case rewrite(call: RealCall? = nil, arguments: [Int: Int] = [:], finish: (Int) -> Int = { $0 })
  /// It is skipped, and returns this.
  case answer(Int)
  /// A signal ends its wait: it begins again after a handler with `SA_RESTART`, or after any.
  case interrupt(restartsAlways: Bool = false)
  /// The thread stays at its stop; the call is decided again when the wait may be over.
  case hold(TracedThread.Wait)
  /// The same until the world's time has caught up with the program's.
  case postpone

  static func failure(_ code: Int32) -> Treatment { .answer(-Int(code)) }

  /// The kernel executes the call, and the disk records a change by its result.
  static func recording(_ change: DiskChange, arguments: [Int: Int] = [:]) -> Treatment {
    .rewrite(arguments: arguments) { result in
      change.finish(result)
      return result
    }
  }

  /// Adds some work that gets the result if the call succeeds.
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
