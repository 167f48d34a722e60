import Determinism

/// The read models; each is a role.
enum ViewKind: String, CaseIterable, Sendable {
  /// Every open order with its quantity and customer.
  case orders
  /// For each product, what is in stock.
  case stock
  /// For each product, the units paid for and the latest payer.
  case payments
}

/// A row of a read model.
struct ViewRow: Hashable, Sendable {
  /// An order, or a product's stream with version zero.
  let key: EventKey
  var amount: Int64 = 0
  var customer: Int = 0
  /// In plaintext; nil without a customer and for an erased one.
  var email: Int64?
}

/// A read model's rows, and the events that they are the fold of.
struct ReadModel: Hashable, Sendable {
  var versions: StreamVersions
  /// In key order.
  var rows: [ViewRow]

  /// Whether a view stores the email in an event.
  static func needsEmail(of event: ShopEvent, in view: ViewKind) -> Bool {
    view == .orders && event.kind == .placed || view == .payments && event.kind == .paid
  }

  mutating func apply(_ event: ShopEvent, email: Int64?, to view: ViewKind) {
    versions.include(event.key)
    let product = event.key.stream - 1
    guard product >= 0 else { return }
    switch (view, event.kind) {
    case (.orders, .placed):
      let row = ViewRow(
        key: event.key, amount: event.quantity, customer: event.customer, email: email)
      rows.insert(row, at: rows.firstIndex { $0.key > row.key } ?? rows.count)
    case (.orders, .paid), (.orders, .cancelled): rows.removeAll { $0.key == event.orderKey }
    case (.stock, .restocked), (.stock, .cancelled): rows[product].amount += event.quantity
    case (.stock, .placed): rows[product].amount -= event.quantity
    case (.payments, .paid):
      rows[product].amount += event.quantity
      (rows[product].customer, rows[product].email) = (event.customer, email)
    case (.orders, _), (.stock, _), (.payments, _): break
    }
  }

  /// Removes a customer's email, and returns from how many rows.
  mutating func purge(_ customer: Int) -> Int {
    let indices = rows.indices.filter { rows[$0].customer == customer }
    for index in indices { rows[index].email = nil }
    return indices.count
  }
}

extension ReadModel: BinaryCodable, Visitable {
  /// Creates the fold of no events.
  init(_ view: ViewKind, streams: Int) {
    let products = (1..<streams).map { ViewRow(key: EventKey(stream: $0, version: 0)) }
    self.init(versions: StreamVersions(streams: streams), rows: view == .orders ? [] : products)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(versions: try StreamVersions(from: &reader), rows: try reader.readList())
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(versions, rows)
  }
}

extension ViewRow: BinaryCodable, Visitable, CustomStringConvertible {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      key: try EventKey(from: &reader), amount: try reader.readSigned(),
      customer: Int(truncatingIfNeeded: try reader.readNumber()),
      email: try reader.readOptional(Int64.self))
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, amount, customer)
    visitor.visit(email)
  }

  var description: String {
    (key.version == 0 ? "\(amount) for \(Subject.stream(key.stream))" : "order \(key) of \(amount)")
      + (customer == 0 ? "" : " (customer \(customer))")
  }
}
