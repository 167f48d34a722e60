/// A method of AMQP 0-9-1, with RabbitMQ's extensions, as far as its arguments are shown.
struct AMQPMethod {
  /// A line has the class and method IDs, a mark, the name, and the fields up to the last one shown.
  ///
  /// The mark is `?` if a client awaits an answer, `!` for such an answer, and `-` otherwise.
  /// A field is a type and a label; without a label it is skipped, and with `=` it stands alone.
  /// The types are the size of a number, `s` for a short string, and `b` for bits, with a label for each.
  /// The methods of the login list no fields, which keeps credentials out.
  private static let table: String = """
    10.10 ! connection.start
    10.11 ? connection.start-ok
    10.20 ! connection.secure
    10.21 ? connection.secure-ok
    10.30 ! connection.tune 6 2heartbeat
    10.31 - connection.tune-ok 6 2heartbeat
    10.40 ? connection.open s=
    10.41 ! connection.open-ok
    10.50 ? connection.close 2= s=
    10.51 ! connection.close-ok
    10.60 - connection.blocked s=
    10.61 - connection.unblocked
    10.70 ? connection.update-secret
    10.71 ! connection.update-secret-ok
    20.10 ? channel.open
    20.11 ! channel.open-ok
    20.20 ? channel.flow bactive
    20.21 ! channel.flow-ok bactive
    20.40 ? channel.close 2= s=
    20.41 ! channel.close-ok
    40.10 ? exchange.declare 2 s= s= bpassive,durable,auto-delete,internal,no-wait
    40.11 ! exchange.declare-ok
    40.20 ? exchange.delete 2 s= bif-unused,no-wait
    40.21 ! exchange.delete-ok
    40.30 ? exchange.bind 2 s= sto skey bno-wait
    40.31 ! exchange.bind-ok
    40.40 ? exchange.unbind 2 s= sfrom skey bno-wait
    40.51 ! exchange.unbind-ok
    50.10 ? queue.declare 2 s= bpassive,durable,exclusive,auto-delete,no-wait
    50.11 ! queue.declare-ok s= 4messages 4consumers
    50.20 ? queue.bind 2 s= sto skey bno-wait
    50.21 ! queue.bind-ok
    50.30 ? queue.purge 2 s= bno-wait
    50.31 ! queue.purge-ok 4messages
    50.40 ? queue.delete 2 s= bif-unused,if-empty,no-wait
    50.41 ! queue.delete-ok 4messages
    50.50 ? queue.unbind 2 s= sfrom skey
    50.51 ! queue.unbind-ok
    60.10 ? basic.qos 4 2prefetch bglobal
    60.11 ! basic.qos-ok
    60.20 ? basic.consume 2 s= s bno-local,no-ack,exclusive,no-wait
    60.21 ! basic.consume-ok s=
    60.30 ? basic.cancel s= bno-wait
    60.31 ! basic.cancel-ok
    60.40 - basic.publish 2 s= s= bmandatory,immediate
    60.50 - basic.return 2= s= s= s=
    60.60 - basic.deliver s 8tag bredelivered s= s=
    60.70 ? basic.get 2 s= bno-ack
    60.71 ! basic.get-ok 8tag bredelivered s= s=
    60.72 ! basic.get-empty
    60.80 - basic.ack 8tag bmultiple
    60.90 - basic.reject 8tag brequeue
    60.100 - basic.recover-async brequeue
    60.110 ? basic.recover brequeue
    60.111 ! basic.recover-ok
    60.120 - basic.nack 8tag bmultiple,requeue
    85.10 ? confirm.select bno-wait
    85.11 ! confirm.select-ok
    90.10 ? tx.select
    90.11 ! tx.select-ok
    90.20 ? tx.commit
    90.21 ! tx.commit-ok
    90.30 ? tx.rollback
    90.31 ! tx.rollback-ok
    """
  private static let layouts: [String: [String]] = Dictionary(
    uniqueKeysWithValues: table.split(separator: "\n").map { String($0).entries }.map {
      ($0[0], $0)
    })

  let name: String
  let isLogin: Bool
  private let mark: String
  private(set) var phrase: Phrase = Phrase()
  /// Its last number, which is the delivery tag or the reply code if it has one.
  private(set) var number: Int = 0
  private(set) var flags: [Substring] = []

  var asks: Bool { mark == "?" && !flags.contains("no-wait") }
  var answers: Bool { mark == "!" }
  var closes: Bool { name.hasSuffix(".close") }

  init?(from cursor: inout ByteCursor) {
    guard let group = cursor.bigEndian(2), let id = cursor.bigEndian(2) else { return nil }
    let layout: [String] = Self.layouts["\(group).\(id)"] ?? ["", "-", "method \(group).\(id)"]
    (mark, name, isLogin) = (layout[1], layout[2], group == 10 && id < 40)
    phrase.add(name)
    for field in layout.dropFirst(3) {
      guard let value = read(field, from: &cursor) else { break }
      let label: Substring = field.first == "b" ? "=" : field.dropFirst()
      phrase.add(label == "=" ? value : "\(label) \(value)", if: !label.isEmpty && !value.isEmpty)
    }
  }

  private mutating func read(_ field: String, from cursor: inout ByteCursor) -> String? {
    guard field.first != "s" else { return cursor.take(sizedBy: 1)?.printable }
    guard let value = cursor.bigEndian(field.first?.wholeNumberValue ?? 1) else { return nil }
    guard field.first == "b" else {
      number = value
      return "\(value)"
    }
    let labels: [Substring] = field.dropFirst().split(separator: ",")
    flags = labels.indices.filter { value >> $0 & 1 == 1 }.map { labels[$0] }
    return flags.joined(separator: " ")
  }
}
