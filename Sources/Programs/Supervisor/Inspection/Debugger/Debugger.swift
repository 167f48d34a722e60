/// Serves gdb's remote protocol for one node of a run, which stays the same run.
package final class Debugger {
  /// What the user should hear; it comes on the thread of the run, where no clock may be read.
  package enum News {
    /// The run stands still until gdb connects.
    case waits(node: String, program: String)
    case refusedWrite
    case detached
    /// The listener must end the process, and may read clocks.
    case killed
  }

  /// Nil for whichever runs first.
  let node: String?
  /// The name of the process; without it, the node's server is stopped once the boot is over.
  let program: String?
  /// Nothing is stopped before this is set.
  package var isDue: Bool = false
  package var listener: (News) -> Void = { _ in }
  package internal(set) var hasStopped: Bool = false
  /// What `target remote` takes, and a file of gdb's commands that ends with that.
  package let socket: String
  package let script: String
  /// Only the user can enter it.
  private let folder: WorkingDirectories
  #if os(Linux)
  private(set) var stub: GDBStub?
  #endif

  package init(node: String?, program: String?) throws(ProgramFailure) {
    (self.node, self.program) = (node, program)
    folder = try WorkingDirectories()
    let path: String = folder.directory(of: "gdb")
    (socket, script) = (path + "/socket", path + "/init")
    #if os(Linux)
    stub = GDBStub(for: self, link: try GDBLink(at: socket, script: script))
    #endif
  }

  /// Tells gdb that the run is over.
  package func finish() {
    #if os(Linux)
    stub?.finish()
    #endif
  }
}
