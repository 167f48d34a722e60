/// The name of the calling thread, which debuggers and backtraces show.
package enum ThreadName {
  /// Does some work under a name; only Linux is told, and only of a name that fits its 15 bytes.
  package static func using<Result>(_ name: String, for work: () -> Result) -> Result {
    let file = Descriptor(owning: open("/proc/thread-self/comm", O_RDWR | O_CLOEXEC))
    guard name.utf8.count <= 15, let old = try? Descriptor.read(file.number) else { return work() }
    _ = write(file.number, name, name.utf8.count)
    defer { _ = write(file.number, old, max(0, old.count - 1)) }
    return work()
  }
}
