import Foundation
import Testing

/// What reaches a real server of the environment in which Orrery runs.
@Suite(.enabled(if: Workbench.canHost)) struct ServerEnvironmentTests {
  /// Logs where its stack and its heap are, its limits, and the modes of files that Orrery has made.
  private static let look: String = """
    import ctypes, os, resource
    stack = ctypes.c_void_p.in_dll(ctypes.CDLL(None), "__libc_stack_end").value
    print("stack", stack)
    print("sees", id(object()), id(bytes(9000)), [resource.getrlimit(kind) for kind in range(16)])
    print("sees", [os.stat(path).st_mode for path in ["look.py", "/proc/meminfo", "/proc/self"]])
    print("names", *sorted(name for name in os.environ if not name.startswith("ORRERY_")))
    print("zone", os.environ["TZ"])
    """

  private let bench: Workbench

  init() throws {
    bench = try Workbench(withScenarios: false)
    try bench.write(Self.look, to: "look.py")
  }

  /// The client's attempt to connect puts the server's log into the digest.
  private func write(server script: String, role: String = "") throws {
    try bench.write("\(script)\necho is up\nexec sleep 100\n", to: "start.sh")
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 }, options: { programs: { store: {
          command: ["sh", "start.sh"], files: ["look.py"], ready: { log: "is up" }, \(role) } } } },
        clients: { command: ["bash", "-c", ": </dev/tcp/10.0.0.1/7000; true"], inherit: [] },
        phases: { chaos: "100ms", quiet: "0s" } }
      """, to: "s.json5")
  }

  /// Runs the scenario with no variables but a `PATH` and the given ones, after some commands.
  @discardableResult
  private func run(with variables: String = "", after commands: String = ":") throws
    -> Workbench.Result
  {
    let result = try bench.shell(
      "\(commands) && env -i PATH=/usr/bin:/bin \(variables) \(Workbench.program.path) "
        + "run s.json5 --allow-scenario --keep --no-story --json")
    try #require(result.code == 0, "\(result.output)\(result.errors)")
    return result
  }

  @Test(arguments: [
    ("PATH=/nowhere:/bin/:/usr/bin:$PWD/more", ":"),
    ("PATH=$PWD/more:/usr/bin", "mkdir more && cp /bin/true more/tool && cp /bin/true more/tac"),
    ("HOME=$PWD USER=somebody EDITOR=ed TZ=EST5 LANG=C", "mkdir -p .local/lib"),
    ("", "umask 077 && ulimit -S -n 300 && ulimit -S -t 900 && ulimit -S -l 0 && trap '' USR1"),
  ])
  func `another shell gives the same run`(variables: String, commands: String) throws {
    try write(server: "cat /dev/null; python3 look.py")
    let (digest, seen) = (
      try run().value("digest", as: String.self), try bench.logged("sees", by: "n1")
    )
    let other = try run(with: variables, after: commands)
    #expect(try seen.count == 2 && bench.logged("sees", by: "n1") == seen)
    #expect(try digest != nil && other.value("digest") == digest)
  }

  @Test(arguments: ["RUST_LOG=debug", "RUST_LOG=warn GOGC=50"])
  func `an inherited variable does not move the stack`(variables: String) throws {
    try write(server: "python3 look.py")
    try run()
    let stack = try bench.logged("stack", by: "n1")
    try run(with: variables)
    #expect(try stack.count == 1 && bench.logged("stack", by: "n1") == stack)
  }

  @Test(arguments: [
    ("", ["GOGC", "SWIFT_BACKTRACE"]), ("inherit: []", []),
    (#"inherit: ["EDITOR", "COLUMNS", "UNSET"]"#, ["EDITOR"]),
  ])
  func `a server gets the variables that its role names`(role: String, names: [String]) throws {
    try write(server: "python3 look.py", role: role)
    try run(with: "GOGC=50 EDITOR=ed SWIFT_BACKTRACE=enable=no")
    let own = [
      "ANTITHESIS_OUTPUT_DIR", "ANTITHESIS_SDK_LOCAL_OUTPUT", "HOME", "JAVA_TOOL_OPTIONS", "LANG",
      "PATH", "PWD",
      "PYTHONDONTWRITEBYTECODE", "PYTHONUNBUFFERED", "SSLKEYLOGFILE", "TMPDIR", "TZ", "USER",
    ]
    let seen = try #require(try bench.logged("names", by: "n1").first).split(separator: " ")
    let ignored: [String] = own + ["SHLVL", "_"]
    let passed: [String] = seen.map(String.init).filter { !ignored.contains($0) }
    #expect(passed == names)
    #expect(try bench.logged("zone", by: "n1") == ["UTC"])
  }

  @Test func `the variables of the workers of doctor reach no server`() throws {
    try write(server: "env")
    let result = try bench.orrery("doctor determinism s.json5 --allow-scenario --runs 1")
    #expect(result.code == 0, "\(result.output)\(result.errors)")
  }

  @Test func `a start script finds what the user's PATH finds, where it is installed`() throws {
    try bench.write("#!/bin/sh\ncat \"$(dirname \"$0\")/../data\"\n", to: "tool")
    // As pyenv's shim does for the system's version.
    try bench.write("#!/bin/sh\necho shim\nexec uname \"$@\"\n", to: "uname")
    try bench.write("#!/bin/sh\nword=sourced\n", to: "library")
    try write(
      server: """
        . library; . plain; echo found $word
        tool; uname -n | sed 's/^/found /'
        python3 -c 'import mine'
        echo found "$(basename "$(dirname "$(readlink -f "$(command -v binary)")")")"
        """)
    try run(
      with: "PATH=\"$PWD/it's/bin:$PWD/venv/bin:/usr/bin:/bin\"",
      after: """
        mkdir -p "it's/bin" && install tool uname library "it's/bin" &&
        echo 'word=$word-twice' >"it's/bin/plain" &&
        echo found data >"it's/data" && \(Workbench.python) -m venv --without-pip venv &&
        mkdir "it's/lib" && cp /bin/true "it's/lib/binary" && ln -s ../lib/binary "it's/bin" &&
        echo 'print("found package")' >"$(echo venv/lib/*/site-packages)/mine.py"
        """)
    #expect(
      try bench.logged("found", by: "n1") == [
        "sourced-twice", "data", "shim", "n1", "package", "lib",
      ])
  }

  @Test func `packages in the user's home are found, and the home's name is not seen`() throws {
    try write(server: "python3 -c 'import mine'")
    try run(
      with: "HOME=$PWD",
      after: """
        site=$(env -i HOME=$PWD \(Workbench.python) -m site --user-site) && mkdir -p "$site" &&
        echo 'print("found", __file__.split("/lib/")[0])' >"$site/mine.py"
        """)
    #expect(try bench.logged("found", by: "n1") == ["/orrery/local"])
  }

  @Test func `a role that inherits PATH gets its text, and the results say so`() throws {
    try write(server: "echo path $PATH", role: #"inherit: ["PATH"]"#)
    let result = try run(after: "ulimit -n 1000")
    #expect(try bench.logged("path", by: "n1") == ["/usr/bin:/bin"])
    #expect(try result.value("programs.environment.PATH") == "/usr/bin:/bin")
    #expect(try result.value("programs.environment.RLIMIT_NOFILE") == "1000")
  }

  @Test(arguments: ["JAVA_*", "ORRERY_PARENT"])
  func `inherit takes only whole names of the user's variables`(name: String) throws {
    try write(server: ":", role: #"inherit: ["\#(name)"]"#)
    #expect(try bench.host().code == 65)
  }
}
