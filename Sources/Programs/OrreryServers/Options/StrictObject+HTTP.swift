import Text

extension StrictObject {
  /// The key `http` of `clients`, which goes with a workload and in place of a command.
  mutating func httpMapping(beside workload: StrictValue?) throws(ScenarioError) -> StrictValue? {
    let http: StrictValue? = optional("http")
    if let workload, (try? workload.string()) == "http" {
      throw workload.failure(
        "http carries the operations of another workload",
        hint: #"write workload: "lin-kv", http: { port: 8080, read: ... }"#)
    }
    guard let http else { return nil }
    guard workload != nil else {
      throw http.failure("http needs a workload to map", hint: #"add workload: "lin-kv""#)
    }
    guard let command = optional("command") else { return http }
    throw command.failure("with http, Orrery supplies the driver", hint: "remove command or http")
  }
}
