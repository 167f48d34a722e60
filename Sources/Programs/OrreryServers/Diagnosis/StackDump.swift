import OrreryBase
import OrreryDrivers
import Supervisor
import Text

/// The waiting threads in a dump of Go, Java or Python's `faulthandler`.
struct StackDump {
  private static let javaCycle: String = "Java stack information for the threads listed above"

  /// Those that have frames of the program's own.
  private(set) var places: [ThreadPlace] = []
  /// Whether they are the threads of a cycle that the JVM has found.
  let isCycle: Bool

  init(_ lines: [String]) {
    let cycle: Int? = lines.firstIndex { $0.hasPrefix(Self.javaCycle) }
    isCycle = cycle != nil
    let own: ArraySlice<String> =
      cycle.map { lines[$0...].prefix { !$0.hasPrefix("Found ") } } ?? lines[...]
    let starts: [Int] = own.indices.filter { Self.isHeader(own[$0]) }
    let stacks: [[String]] = zip(starts, starts.dropFirst() + [own.endIndex]).map { start, end in
      // Go's tests indent what they log.
      own[start..<end].prefix { !$0.trimmed.isEmpty }.map { String($0.drop { $0 == " " }) }
    }
    places = stacks.compactMap { stack in
      let frames: [ThreadPlace.Frame] = Traceback(stack).ownFrames
      guard !frames.isEmpty else { return nil }
      if stack[0].hasPrefix("\"") { return Self.java(stack, frames: frames, in: lines) }
      if stack[0].has("oroutine ") { return Self.go(stack, frames: frames) }
      // Python tells no states, and its IDs are addresses.
      return ThreadPlace(name: "a thread", frames: frames, wait: "there", isBlocked: false)
    }
  }

  /// What a program has died of, if its log ends with a dump of blocked threads.
  static func symptom(atEndOf lines: [String]) -> Symptom? {
    guard
      lines.suffix(20).contains(where: { $0.has(".go:") || $0.has(".java:") || $0.has("File \"") })
    else { return nil }
    let causes: [String] = ["panic: ", "fatal error: ", "SIG", "Timeout (", "Exception in "]
    let fatal: Int? = lines.lastIndex { causes.contains(where: $0.hasPrefix) }
    let dump: StackDump = StackDump(Array(lines[(fatal ?? 0)...]))
    guard !dump.places.isEmpty else { return nil }
    let cause: String? = fatal.map { lines[$0] }
    let (functions, words): (String, String) = (dump.places.functions.asPlaces, dump.places.words)
    if dump.isCycle { return Symptom(deadlockOf: dump.places) }
    if cause?.has("all goroutines are asleep") == true {
      return Symptom(
        kind: "deadlocked" + functions,
        detail: "is in a deadlock (all goroutines are asleep): \(words)")
    }
    if let cause {
      guard ["panic: test timed out", "Timeout ("].contains(where: cause.hasPrefix) else {
        return nil
      }
      return Symptom(kind: "timed out" + functions, detail: "logged [\(cause)]: \(words)")
    }
    guard dump.places.contains(where: \.isBlocked) else { return nil }
    let title: String? = lines.prefix { !isHeader($0) }.last { !$0.trimmed.isEmpty }
    let quote: String = title.map { "logged [\($0.trimmed.clipped(to: 200))] and " } ?? ""
    return Symptom(
      kind: "left threads blocked" + functions, detail: "\(quote)left threads blocked: \(words)")
  }

  private static func isHeader(_ line: String) -> Bool {
    line.has("goroutine ") && line.hasSuffix("]:") || line.hasSuffix(" on top of the stack:")
      || line.hasSuffix("(most recent call first):")
      || line.hasPrefix("\"") && (line.hasSuffix("\":") || line.has("\" #"))
  }

  /// The header is the runtime's or goleak's.
  private static func go(_ stack: [String], frames: [ThreadPlace.Frame]) -> ThreadPlace? {
    guard let rest = stack[0].after("oroutine "),
      let state = (rest.after(" in state ") ?? rest.after("["))?.prefix(while: {
        !",]".contains($0)
      }),
      !state.hasPrefix("run")
    else { return nil }
    // Older versions call every wait of the package `sync` a semacquire.
    let method: String? = stack.prefix { !$0.hasPrefix(frames[0].function) }.last {
      $0.hasPrefix("sync.(*")
    }
    .flatMap { $0.replacing("(*", with: "").replacing(").", with: ".").before("(") }
    let wait: String = method ?? String(state)
    let isJoin: Bool = wait.has("WaitGroup") || stack.contains { $0.hasPrefix("testing.(*T).Run(") }
    return ThreadPlace(
      name: "goroutine \(rest.prefix(while: \.isNumber))", frames: frames, wait: "in \(wait)",
      isBlocked: !isJoin && ["chan ", "select", "sem", "sync."].contains(where: wait.hasPrefix))
  }

  private static func java(_ stack: [String], frames: [ThreadPlace.Frame], in lines: [String])
    -> ThreadPlace?
  {
    guard let name = stack[0].after("\"")?.before("\""),
      let line = stack.first(where: { $0.has("- waiting ") || $0.has("- parking ") })
    else { return nil }
    let object: String = line.after("(a ")?.before(")") ?? "monitor"
    let owner: String? = lines.drop { $0 != "\"\(name)\":" }.prefix(4).compactMap {
      $0.after("which is held by ")
    }.first
    return ThreadPlace(
      name: "thread \"\(name)\"", frames: frames,
      wait: "for a \(object)" + (owner.map { ", which \($0) holds" } ?? ""),
      isBlocked: owner != nil || !stack.contains { $0.has("TIMED_WAITING") || $0.has(".join(") })
  }
}
