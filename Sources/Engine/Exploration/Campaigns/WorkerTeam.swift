/// Workers that are asked one thing each at the same time.
package struct WorkerTeam<Pool: WorkerPool> {
  /// What came of a question.
  package typealias Reply = SoleWorker<Pool>.Reply<Answer>

  private var pool: Pool
  private var members: [Int] = []

  /// Starts the workers.
  package init(of count: Int, in pool: Pool) throws(Pool.Failure) {
    precondition(count > 0, "a team has a member")
    self.pool = pool
    for _ in 0..<count { members.append(try self.pool.start()) }
  }

  /// How many questions it takes at once.
  package var count: Int { members.count }

  /// Asks each member at most one question and waits for all; replies are in the order of the questions.
  ///
  /// A member that dies is replaced.
  package mutating func ask(_ questions: [Question]) throws(Pool.Failure) -> [Reply] {
    precondition(questions.count <= members.count, "every member takes one question")
    for (question, member) in zip(questions, members) { pool.ask(question, of: member) }
    var replies: [Reply?] = questions.map { _ in nil }
    while replies.contains(where: { $0 == nil }) {
      for event in try pool.wait() {
        switch event {
        case .answered(let member, let answer): replies[place(of: member)] = .answered(answer)
        case .died(let member, let death):
          let place = place(of: member)
          replies[place] = .died(death)
          members[place] = try pool.start()
        case .left: preconditionFailure("a worker left that nobody had dismissed")
        }
      }
    }
    return replies.compactMap(\.self)
  }

  private func place(of member: Int) -> Int {
    guard let place = members.firstIndex(of: member) else {
      preconditionFailure("news of worker \(member), which has ended")
    }
    return place
  }
}
