/// The servers that `orrery test --with` knows by name.
package enum UsualServer: String, CaseIterable, Sendable {
  case postgres, redis, valkey, mysql, mariadb, memcached, mongodb, rabbitmq, etcd, nats, kafka

  package var port: UInt16 {
    switch self {
    case .postgres: 5_432
    case .redis, .valkey: 6_379
    case .mysql, .mariadb: 3_306
    case .memcached: 11_211
    case .mongodb: 27_017
    case .rabbitmq: 5_672
    case .etcd: 2_379
    case .nats: 4_222
    case .kafka: 9_092
    }
  }
}
