import OrreryConcurrency

actor Account {
  var balance = 100

  func withdraw(_ amount: Int) async {
    guard balance >= amount else { return }
    await audit()  // The bug: another withdrawal can pass the guard meanwhile.
    balance -= amount
  }

  func withdrawSafely(_ amount: Int) async {
    guard balance >= amount else { return }
    balance -= amount
    await audit()
  }

  private func audit() async { await Task.yield() }
}

@Test func neverOverdrawn() {
  withKnownIssue("withdraw is not safe against actor reentrancy") {
    explore(runs: 200) {
      let account = Account()
      async let a: Void = account.withdraw(80)
      async let b: Void = account.withdraw(80)
      _ = await (a, b)
      #expect(await account.balance >= 0)
    }
  }
}

@Test func neverOverdrawnUnderAnySchedule() {
  explore(scheduling: .exhaustive) {
    let account = Account()
    async let a: Void = account.withdrawSafely(80)
    async let b: Void = account.withdrawSafely(80)
    _ = await (a, b)
    #expect(await account.balance == 20)
  }
}
