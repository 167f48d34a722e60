#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The folder that nodes see as `/orrery/bin`, with an entry for each program that the user's `PATH` finds outside the
/// standard folders.
///
/// An entry is a link, unless its program finds its files by the path that it was started with, as shell scripts and
/// the Python of a virtual environment do. For those it is a script that starts the program by its real path.
final class ProgramFolder: @unchecked Sendable {
  static let shared: Result<ProgramFolder, ProgramFailure> = Result { () throws(ProgramFailure) in
    try ProgramFolder()
  }

  let path: String
  /// The real folders of the programs that nodes reach through the links and scripts in `/orrery/bin`.
  private(set) var sources: Set<String> = []
  /// The entries of the machine's `/tmp` into which the programs on the user's `PATH` lead, if they are symbolic links.
  private(set) var temporaryEntries: Set<String> = []
  private let directories: WorkingDirectories

  private init() throws(ProgramFailure) {
    directories = try WorkingDirectories()
    path = directories.directory(of: "bin")
    // `doctor` makes a sandbox although it may start no command, and then nothing else cleans up.
    atexit { WorkingDirectories.removeAll() }
    for (name, paths) in SearchPath.programsElsewhere() {
      let entry: String = "\(path)/\(name)"
      if let script = Self.starter(named: name, for: paths), FileTree.write(script, to: entry) {
        chmod(entry, 0o755)
      }
      // A link also has to do where the temporary folder is mounted `noexec`.
      if access(entry, X_OK) != 0 {
        unlink(entry)
        guard symlink(paths[0], entry) == 0 else { throw .notStarted(call: "symlink", code: errno) }
      }
      sources.insert(FileTree.folder(of: paths[0]))
      if FileTree.link(at: paths[0]) != nil {
        temporaryEntries.formUnion(
          OutwardLinks.temporaryEntries(behind: paths[0]).filter { $0.hasPrefix("/tmp/") })
      }
    }
  }

  /// The shell script that starts a program by its real path, given all its paths on `PATH`; nil if a symbolic link
  /// will do.
  ///
  /// A version manager's shim takes its own folder off `PATH` and looks the name up again, which finds this script
  /// again. So a process that has already been through one shim gets the next program of that name.
  private static func starter(named name: String, for paths: [String]) -> String? {
    guard MachinePath.isProgram(paths[0]) else { return nil }
    let scripts: [String] = Array(paths.prefix(while: isShellScript))
    let isOfVirtualEnvironment: Bool =
      ["python", "pypy"].contains(where: name.hasPrefix)
      && access(FileTree.folder(of: paths[0]) + "/../pyvenv.cfg", F_OK) == 0
    guard !scripts.isEmpty || isOfVirtualEnvironment else { return nil }
    // The shell's `.` searches `PATH` too.
    let reading: [String] = scripts.prefix(1).map {
      "if [ \"${0##*/}\" != \(name.shellQuoted) ]; then . \($0.shellQuoted); return; fi"
    }
    let tries: [String] = scripts.map(\.shellQuoted).map { script in
      """
      case $ORRERY_TRIED in *"<$$>"\(script):*) ;; *)
        export ORRERY_TRIED="$ORRERY_TRIED<$$>"\(script):
        exec \(script) "$@"
      esac
      """
    }
    let last: String =
      paths.dropFirst(scripts.count).first.map { "exec \($0.shellQuoted) \"$@\"" }
      ?? "echo \"${0##*/}: not found\" >&2; exit 127"
    return (["#!/bin/sh"] + reading + tries + [last, ""]).joined(separator: "\n")
  }

  private static func isShellScript(_ path: String) -> Bool {
    let start: [UInt8] = Descriptor.open(path, flags: O_RDONLY)?.bytes(at: 0, count: 128) ?? []
    guard start.starts(with: "#!".utf8) else { return false }
    let line: String = String(decoding: start.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    return line.split(separator: " ").contains { $0.hasSuffix("sh") }
  }
}
#endif
