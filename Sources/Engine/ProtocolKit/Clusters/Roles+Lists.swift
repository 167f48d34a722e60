// A form for each length: parameter packs cannot say that all roles speak one language (decision 0015).

/// A cluster of three roles.
public typealias Roles3<First: StateMachine, Second: StateMachine, Last: StateMachine> = Roles<
  First, Roles<Second, Last>
>
where Second.Message == First.Message, Last.Message == First.Message

/// A cluster of four roles.
public typealias Roles4<
  First: StateMachine, Second: StateMachine, Third: StateMachine, Last: StateMachine
> = Roles<First, Roles3<Second, Third, Last>>
where Second.Message == First.Message, Third.Message == First.Message, Last.Message == First.Message

/// A cluster of five roles.
public typealias Roles5<
  First: StateMachine, Second: StateMachine, Third: StateMachine, Fourth: StateMachine,
  Last: StateMachine
> = Roles<First, Roles4<Second, Third, Fourth, Last>>
where
  Second.Message == First.Message, Third.Message == First.Message, Fourth.Message == First.Message,
  Last.Message == First.Message

/// A cluster of six roles.
public typealias Roles6<
  First: StateMachine, Second: StateMachine, Third: StateMachine, Fourth: StateMachine,
  Fifth: StateMachine, Last: StateMachine
> = Roles<First, Roles5<Second, Third, Fourth, Fifth, Last>>
where
  Second.Message == First.Message, Third.Message == First.Message, Fourth.Message == First.Message,
  Fifth.Message == First.Message, Last.Message == First.Message

extension Roles.Configuration {
  /// Says who plays which of three roles; a node that is named twice plays the earlier one.
  public init<Second, Last>(
    _ firsts: [NodeID], play first: First.Configuration,
    and seconds: [NodeID], play second: Second.Configuration,
    others last: Last.Configuration
  ) where Rest == Roles<Second, Last> {
    self.init(firsts, play: first, others: .init(seconds, play: second, others: last))
  }

  /// Says who plays which of four roles; a node that is named twice plays the earlier one.
  public init<Second, Third, Last>(
    _ firsts: [NodeID], play first: First.Configuration,
    and seconds: [NodeID], play second: Second.Configuration,
    and thirds: [NodeID], play third: Third.Configuration,
    others last: Last.Configuration
  ) where Rest == Roles3<Second, Third, Last> {
    self.init(
      firsts, play: first,
      others: .init(seconds, play: second, and: thirds, play: third, others: last))
  }

  /// Says who plays which of five roles; a node that is named twice plays the earlier one.
  public init<Second, Third, Fourth, Last>(
    _ firsts: [NodeID], play first: First.Configuration,
    and seconds: [NodeID], play second: Second.Configuration,
    and thirds: [NodeID], play third: Third.Configuration,
    and fourths: [NodeID], play fourth: Fourth.Configuration,
    others last: Last.Configuration
  ) where Rest == Roles4<Second, Third, Fourth, Last> {
    self.init(
      firsts, play: first,
      others: .init(
        seconds, play: second, and: thirds, play: third, and: fourths, play: fourth, others: last))
  }

  /// Says who plays which of six roles; a node that is named twice plays the earlier one.
  public init<Second, Third, Fourth, Fifth, Last>(
    _ firsts: [NodeID], play first: First.Configuration,
    and seconds: [NodeID], play second: Second.Configuration,
    and thirds: [NodeID], play third: Third.Configuration,
    and fourths: [NodeID], play fourth: Fourth.Configuration,
    and fifths: [NodeID], play fifth: Fifth.Configuration,
    others last: Last.Configuration
  ) where Rest == Roles5<Second, Third, Fourth, Fifth, Last> {
    self.init(
      firsts, play: first,
      others: .init(
        seconds, play: second, and: thirds, play: third, and: fourths, play: fourth, and: fifths,
        play: fifth, others: last))
  }
}
