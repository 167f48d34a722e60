import Determinism
import Exploration

/// The name of an option together with the type of its value: what is asked for is what was declared.
struct OptionName<Value>: Sendable {
  /// The long name without its dashes.
  let text: String
  /// Takes the value out of what was parsed; nil if that is of another kind.
  let read: @Sendable (ParsedValue) -> Value?
}

extension OptionName<Int> {
  static let runs = OptionName("runs")
  static let jobs = OptionName("jobs")
  static let pairs: OptionName = OptionName("pairs")
  static let starts = OptionName("starts")
  static let verifyEvery = OptionName("verify-every")
  static let maxFailures = OptionName("max-failures")
  static let width = OptionName("width")
  static let ballast = OptionName("ballast")
  static let memory = OptionName("memory")
  static let runMemory = OptionName("run-memory")
  static let debug = OptionName("debug")
  static let futures = OptionName("futures")
  static let nodeCount = OptionName("node-count")
  static let timeLimit = OptionName("time-limit")
  static let latency = OptionName("latency")
  static let keyCount = OptionName("key-count")
  static let maxTxnLength = OptionName("max-txn-length")
  static let maxWritesPerKey = OptionName("max-writes-per-key")
  static let servers: OptionName = OptionName("servers")
  static let clients: OptionName = OptionName("clients")
  static let losses: OptionName = OptionName("losses")
  static let duplicates: OptionName = OptionName("duplicates")
  static let timeouts: OptionName = OptionName("timeouts")
  static let crashes: OptionName = OptionName("crashes")
  static let powerLosses: OptionName = OptionName("power-losses")
  static let maxDepth: OptionName = OptionName("max-depth")

  private init(_ text: String) {
    self.init(text: text) { if case .integer(let number) = $0 { number } else { nil } }
  }
}

extension OptionName<UInt64> {
  static let seed = OptionName("seed")
  static let replay: OptionName = OptionName("replay")
  static let expectDigest = OptionName("expect-digest")

  private init(_ text: String) {
    self.init(text: text) { if case .unsigned(let number) = $0 { number } else { nil } }
  }
}

extension OptionName<ClosedRange<UInt64>> {
  static let seeds = OptionName(text: "seeds") {
    if case .seedRange(let range) = $0 { range } else { nil }
  }
}

extension OptionName<CampaignPart> {
  static let part = OptionName(text: "part") { if case .part(let part) = $0 { part } else { nil } }
}

extension OptionName<Nanoseconds> {
  static let budget = OptionName("for")
  static let shrink = OptionName("shrink")
  static let tolerance: OptionName = OptionName("tolerance")
  static let runTimeout = OptionName("run-timeout")
  static let untilQuiet = OptionName("until-quiet")

  private init(_ text: String) {
    self.init(text: text) { if case .duration(let span) = $0 { span } else { nil } }
  }
}

extension OptionName<String> {
  static let axis = OptionName("axis")
  static let depth = OptionName("depth")
  static let script = OptionName("script")
  static let vary = OptionName("vary")
  static let pin: OptionName = OptionName("pin")
  static let select: OptionName = OptionName("select")
  static let faultsIn: OptionName = OptionName("faults-in")
  static let runName: OptionName = OptionName("as")
  static let changed: OptionName = OptionName("changed")
  static let control: OptionName = OptionName("control")
  static let stalls: OptionName = OptionName("stalls")
  static let between = OptionName("between")
  static let family = OptionName("family")
  static let results = OptionName("results")
  static let baseline = OptionName("baseline")
  static let writeBaseline = OptionName("write-baseline")
  static let failOn = OptionName("fail-on")
  static let junit = OptionName("junit")
  static let lcov = OptionName("lcov")
  static let svg = OptionName("svg")
  static let emit = OptionName("emit")
  static let sarif = OptionName("sarif")
  static let seedFrom = OptionName("seed-from")
  static let output = OptionName("output")
  static let model = OptionName("model")
  static let checker = OptionName("checker")
  static let format = OptionName("format")
  static let key = OptionName("key")
  static let export = OptionName("export")
  static let order = OptionName("order")
  static let rename = OptionName("rename")
  static let consistency = OptionName("consistency")
  static let loneCompletions = OptionName("lone-completions")
  static let with = OptionName("with")
  static let host = OptionName("in")
  static let setup = OptionName("setup")
  static let date: OptionName = OptionName("date")
  static let test: OptionName = OptionName("test")
  static let faults: OptionName = OptionName("faults")
  static let orrery = OptionName("orrery")
  static let color = OptionName("color")
  static let directory = OptionName("directory")
  static let scenarios = OptionName("scenarios")
  static let allow = OptionName("allow")
  static let limit = OptionName("limit")
  static let gdb: OptionName = OptionName("gdb")
  static let calls: OptionName = OptionName("calls")
  static let console: OptionName = OptionName("console")
  static let runner: OptionName = OptionName("runner")
  static let exitCodeFrom: OptionName = OptionName("exit-code-from")
  static let profile: OptionName = OptionName("profile")
  static let envFile: OptionName = OptionName("env-file")
  static let pcap: OptionName = OptionName("pcap")
  static let bundle: OptionName = OptionName("bundle")
  static let without: OptionName = OptionName("without")
  static let node: OptionName = OptionName("node")
  static let grep: OptionName = OptionName("grep")
  static let value: OptionName = OptionName("value")
  static let workload = OptionName("workload")
  static let bin = OptionName("bin")
  static let rate = OptionName("rate")
  static let concurrency = OptionName("concurrency")
  static let latencyDist = OptionName("latency-dist")
  static let nemesis = OptionName("nemesis")
  static let nemesisInterval = OptionName("nemesis-interval")
  static let topology = OptionName("topology")
  static let availability = OptionName("availability")
  static let consistencyModels = OptionName("consistency-models")
  static let defect: OptionName = OptionName("defect")
  static let network: OptionName = OptionName("network")
  static let ignored: OptionName = OptionName("ignored")
  static let symmetry: OptionName = OptionName("symmetry")

  private init(_ text: String) {
    self.init(text: text) { if case .text(let text) = $0 { text } else { nil } }
  }
}

/// An option that is either given or not, by its long name.
enum FlagName: String, Sendable {
  case log, record, canary, check, explain, scale, save, markdown, resume, all
  case noWaivers = "no-waivers"
  case keep, follow, balance, properties, verbose, operations
  case allowScenario = "allow-scenario"
  case requireServers = "require-servers"
  case coverage
  case strict
  case earlyStop = "early-stop"
  case fullScreen = "full-screen"
  case inProcess = "in-process"
  case noStory = "no-story"
  case snapshots
  case noDiagram = "no-diagram"
  case logStderr = "log-stderr"
  case logNetSend = "log-net-send"
  case logNetRecv = "log-net-recv"
  case realTime = "real-time"
  case quiet, json, plain, ascii, help, version
}
