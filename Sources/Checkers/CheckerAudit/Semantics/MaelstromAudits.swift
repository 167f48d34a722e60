import Histories

extension Audits {
  /// What Maelstrom asks of counters and of echoes.
  static var maelstrom: [Audit] {
    [
      finalSums("convergence?final=tail", mayDiffer: false),
      finalSums("convergence?final=tail&agreement=optional", mayDiffer: true),
      .semantic("echo", runs: echoRuns) { history in
        let wrong = history.all("echo").map(\.operation).count {
          $0.returned != nil && $0.returned != $0.invocation.input
        }
        return Expectation(isWrong: wrong > 0, counts: [(["wrong-echo-count"], wrong)])
      },
    ]
  }

  /// Convergence of a counter beside every choice of the additions with an unknown outcome.
  private static func finalSums(_ name: String, mayDiffer: Bool) -> Audit {
    var runs = counterRuns
    runs.finale = [Call(function: "read"), Call(function: "read")]
    runs.wrongPercent = 40
    return .semantic(name, runs: runs) { history in
      let adds = history.all("add").map(\.operation).filter { $0.completion != .fail }
      let reads = history.all("read").map(\.operation).filter { read in
        adds.allSatisfy { $0.completedAt ?? $0.invokedAt < read.invokedAt }
      }.compactMap { $0.returned?.number }
      let sums = adds.reduce([Int64(0)]) { sums, add in
        sums.map { $0 + add.invocation.input.number } + (add.returned == nil ? sums : [])
      }
      // With nothing but reads there is no counter: the object is a register, empty at first.
      let isCounter = !history.all("add").isEmpty
      let differ = reads.contains { $0 != reads[0] }
      return Expectation(
        isWrong: reads.contains { !isCounter || !sums.contains($0) } || differ && !mayDiffer,
        isDoubtful: reads.isEmpty)
    }
  }

  private static var echoRuns: ClientRuns<Int64> {
    ClientRuns(
      state: 0, spoiltPercent: 80, wrongPercent: 40,
      call: { _, random in Call(function: "echo", input: .integer(random.pick([1, 2, 3]))) },
      apply: { _, invocation in invocation.input },
      spoil: { result, _, _ in .integer(result.number + 1) })
  }
}
