public import Histories

/// An operation in a client's history, under a name that Foundation does not have.
public typealias HistoryOperation = Histories.Operation
