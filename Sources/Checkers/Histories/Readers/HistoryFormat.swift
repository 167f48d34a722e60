/// The ways of writing a history down that can be read.
public enum HistoryFormat: String, CaseIterable, Sendable {
  /// Maps of EDN as Jepsen, Knossos and Elle write them, and Porcupine's `kv` files.
  case edn
  /// The same events as objects of JSON, as elle-cli reads them.
  case json
  /// The same events as lines of words, as in Jepsen's `history.txt` and `jepsen.log`.
  case log
  /// The binary file `test.jepsen`.
  case store
  /// Orrery's own: one event for each line of JSON, below a line that says so.
  case ndjson
  /// The log of Jepsen's etcd tests that Porcupine and others use as test data.
  case porcupine
  /// Porcupine's operations as lines of JSON: calls and returns, or intervals.
  case jsonl
  /// `porcupine.Operation` as Go writes it to JSON.
  case go
  /// Invocations and returns of Stateright's testers, in the notation of Rust.
  case stateright
  /// Calls and returns of Violin and LiMo.
  case violin
  /// Operations of PolyLin with their times.
  case polylin
  /// Operations of fptlin with their times.
  case fptlin
  /// Sessions of transactions as dbcop writes them, without times: its text, JSON or binary files.
  case dbcop
  /// Sessions of transactions as AWDIT's tests have them, without times.
  case awdit
  /// Sessions of transactions of Plume and PolySI, without times.
  case plume

  /// Whether events may have an index and a time by which they can be sorted.
  package var hasStamps: Bool { [.edn, .json, .store, .ndjson].contains(self) }

  /// What the format is, in one line, for lists and help.
  public var summary: String {
    switch self {
    case .edn: "Jepsen, Knossos, Elle: a map of EDN for each event"
    case .json: "elle-cli: the events of Jepsen as JSON, in an array or line by line"
    case .log: "Jepsen's history.txt and jepsen.log: 0 :invoke :read nil"
    case .store: "Jepsen's test.jepsen, a binary file"
    case .ndjson: "Orrery: an event for each line of JSON, nothing lost"
    case .porcupine: "the log of Jepsen's etcd tests: INFO jepsen.util - 0 :invoke :read nil"
    case .jsonl: "Porcupine: calls and returns, or intervals, as lines of JSON"
    case .go: "porcupine.Operation as Go writes it to JSON"
    case .stateright: "Stateright: operations such as Write('B') as lines of JSON"
    case .violin: "Violin, LiMo: [1] call push(7), then [1] return"
    case .polylin: "PolyLin: method, value and the times of call and return"
    case .fptlin: "fptlin: process, times, method and value"
    case .dbcop: "dbcop, PolySI: sessions as text such as [x:=1 y==2], JSON or bincode"
    case .awdit: "AWDIT: sessions of transactions of lines such as w 1 5"
    case .plume: "Plume, PolySI: w(key,value,session,transaction)"
    }
  }
}
