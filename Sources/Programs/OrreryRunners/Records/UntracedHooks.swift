import OrreryCapture
import Text

/// The hooks of `RunnerHooks` and of Python for a program that no supervisor stands behind.
///
/// Nobody can add an argument at each exec there, so variables load them. They report, and change no order. Their
/// records go into the pipe of the program's output, which keeps each at its place among the lines.
package struct UntracedHooks {
  /// The files to write, by their paths on the node.
  package let files: [(path: String, text: String)]

  /// `log` is the node's path of that pipe, and `pythonHooks` its folder with the files of `OrreryRuntimeHooks`.
  package init(writingTo log: String, besides pythonHooks: String) {
    let redirected = { (hook: String) -> String in hook.replacing(RunnerHooks.channel, with: log) }
    let scripts: String = RunnerHooks.scriptsOfMocha.map { "\"\($0)\"" }.joined(separator: ", ")
    let node: String =
      "if ([\(scripts)].includes(require(\"path\").basename(process.argv[1] || \"\"))) {\n"
      + redirected(RunnerHooks.node) + "}\n"
    files = [
      (Self.pythonFolder + "/sitecustomize.py", Self.python(writingTo: log, besides: pythonHooks)),
      (Self.nodeFile, node),
      (Self.rubyFile, "if RUBY_ENGINE == \"ruby\"\n" + redirected(RunnerHooks.ruby) + "end\n"),
      (SuitePlan.folder + "/listener.cjs", Listener.mocha.text),
      (SuitePlan.folder + "/listener.rb", Listener.rspec.text),
    ]
  }

  private static let pythonFolder: String = SuitePlan.folder + "/python"
  private static let nodeFile: String = SuitePlan.folder + "/untraced.cjs"
  private static let rubyFile: String = SuitePlan.folder + "/untraced.rb"

  /// The assignments that load the hooks, each ahead of the value that its variable has in an environment.
  package static func variables(joining environment: [String]) -> [String] {
    let own: [(name: String, value: String, separator: String)] = [
      ("PYTHONPATH=", pythonFolder, ":"), ("NODE_OPTIONS=", "--require=" + nodeFile, " "),
      ("RUBYOPT=", "-r" + rubyFile, " "),
    ]
    return own.map { name, value, separator in
      let old: String = environment.last { $0.hasPrefix(name) }?.following(name) ?? ""
      return name + value + (old.isEmpty ? "" : separator + old)
    }
  }

  /// Splits a line of the output into what the program has written, and the record that has interrupted that.
  package static func split(_ line: String) -> (text: String, record: String)? {
    let bytes: String.UTF8View = line.utf8
    for mark in bytes.indices where bytes[mark] == RunnerSupport.recordMark {
      let record: String = String(decoding: bytes[mark...].dropFirst(), as: UTF8.self)
      guard HookRecords.Line(record) != nil else { continue }
      return (String(decoding: bytes[..<mark], as: UTF8.self), record)
    }
    return nil
  }

  /// The variable stays until a runner begins, since a Python script may start that.
  ///
  /// Python 2 may read this too.
  private static func python(writingTo log: String, besides hooks: String) -> String {
    """
    import os
    import sys

    folder = "\(pythonFolder)"
    sys.path[:] = [entry for entry in sys.path if entry != folder]
    sys.path_importer_cache.pop(folder, None)


    def withdraw():
        rest = [entry for entry in os.environ.pop("PYTHONPATH", folder).split(":") if entry != folder]
        if rest:
            os.environ["PYTHONPATH"] = ":".join(rest)


    if sys.hexversion >= 0x03080000:
        try:
            with open("\(hooks)/order.txt", "rb") as order:
                exec(compile(order.read(), "<orrery>", "exec"), {
                    "__name__": "orrery", "FOLDER": folder, "HOOKS": "\(hooks)", "CHANNEL": "\(log)",
                    "WITHDRAW": withdraw})
        except Exception:
            pass  # The tests then run as usual.

    this = sys.modules.pop(__name__)
    __import__(__name__)

    """
  }
}
