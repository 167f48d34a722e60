import Checking
import Determinism
import Histories

extension Checker {
  /// A server answers with what it was sent.
  static var echo: Checker {
    Checker(
      "echo",
      guide: Guide(
        summary: "echo: every answer repeats its request",
        guarantee:
          "every echo that succeeded returned its argument, or a message with it under :echo",
        complexity: "O(n)", source: "Maelstrom, workload echo",
        failure: """
          {:process 0 :type :invoke :f :echo :value "ping"}
          {:process 0 :type :ok :f :echo :value {:type "echo_ok" :echo "pong"}}
          """)
    ) { (history, _, _) throws(SpecificationError) in
      var findings = Findings("wrong-echo")
      var answered = 0
      for object in ObjectHistory.all(of: history) {
        for (id, operation) in object {
          guard operation.invocation.function == "echo" else {
            throw operation.foreign("echo", fix: "use echo")
          }
          guard let answer = operation.output else { continue }
          answered += 1
          let request = operation.invocation.input
          let entry = Value.list([.keyword("echo"), request])
          if answer == request || answer.elements?.contains(entry) == true { continue }
          findings.add(
            "wrong-echo", key: object.key, operations: [id],
            text: "the echo of \(request.excerpt) was answered with \(answer.excerpt)")
        }
      }
      return findings.assessment([.count("answered-count", count: answered)])
    }
  }
}
