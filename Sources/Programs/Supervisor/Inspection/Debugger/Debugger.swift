/// Lets gdb debug one node of a run through its remote protocol, without changing the run.
package final class Debugger {
  /// An event to tell the user about; it is delivered on the thread of the run, where no clock may be read.
  package enum News {
    /// The run is paused until gdb connects.
    case waits(node: String, program: String)
    case refusedWrite
    case detached
    /// The user has killed the program in gdb.
    ///
    /// The receiver of this event must end Orrery's process. Unlike for the other events, it may read real clocks.
    case killed
  }

  /// The name of the node to debug; nil for whichever runs first.
  let node: String?
  /// The name of the process to debug; if nil, the node's server is stopped once the boot is over.
  let program: String?
  /// Whether the run has reached the point at which debugging should begin; no process is stopped before this is set.
  package var isDue: Bool = false
  package var listener: (News) -> Void = { _ in }
  package internal(set) var hasStopped: Bool = false
  /// The path of the Unix socket for gdb's `target remote`; `script` is a file of gdb commands that connects to it.
  package let socket: String
  package let script: String
  /// The temporary folder of the socket and the script, which only the user can enter.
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
