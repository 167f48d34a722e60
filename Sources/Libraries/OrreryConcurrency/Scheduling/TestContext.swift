/// A task that has the task-local values of the test and no others, and does work on its caller's stack.
///
/// `#expect` finds its test through those values. A detached task inherits none, so this task creates it.
final class TestContext: TaskExecutor, @unchecked Sendable {
  @TaskLocal static var current: TestContext?

  private var next: UnsafeContinuation<Void, Never>?
  private var work: (() -> Void)?

  /// Does something during which there is a current context; no simulation may be entered.
  static func during(_ body: () -> Void) {
    let context: TestContext = TestContext()
    $current.withValue(context) {
      Task(executorPreference: context) {
        repeat {
          await withUnsafeContinuation { context.next = $0 }
        } while context.work.take()?() != nil
      }
      body()
      context.perform(nil)
    }
  }

  func enqueue(_ job: UnownedJob) { job.runSynchronously(on: asUnownedTaskExecutor()) }

  /// Nil ends the task.
  func perform(_ work: (() -> Void)?) {
    self.work = work
    outsideSimulation { next.take()?.resume() }
    precondition(self.work == nil, "the context's task runs at once")
  }
}
