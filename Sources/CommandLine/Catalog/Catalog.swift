import Maelstrom
package import SystemKit

#if WITH_AtomicCommit
  import AtomicCommit
#endif
#if WITH_Batch
  import Batch
#endif
#if WITH_ClusterMembership
  import ClusterMembership
#endif
#if WITH_Consensus
  import Consensus
#endif
#if WITH_DerivedData
  import DerivedData
#endif
#if WITH_EventSourcing
  import EventSourcing
#endif
#if WITH_EndToEnd
  import EndToEnd
#endif
#if WITH_Leaderless
  import Leaderless
#endif
#if WITH_Ledgers
  import Ledgers
#endif
#if WITH_Locks
  import Locks
#endif
#if WITH_LogBroker
  import LogBroker
#endif
#if WITH_MultiLeader
  import MultiLeader
#endif
#if WITH_MultiPaxos
  import MultiPaxos
#endif
#if WITH_PageViews
  import PageViews
#endif
#if WITH_PBFT
  import PBFT
#endif
#if WITH_Percolator
  import Percolator
#endif
#if WITH_Plans
  import Plans
#endif
#if WITH_QueueBroker
  import QueueBroker
#endif
#if WITH_Replication
  import Replication
#endif
#if WITH_Sagas
  import Sagas
#endif
#if WITH_SchemaEvolution
  import SchemaEvolution
#endif
#if WITH_Sharding
  import Sharding
#endif
#if WITH_StorageEngines
  import StorageEngines
#endif
#if WITH_Streams
  import Streams
#endif
#if WITH_Transactions
  import Transactions
#endif
#if WITH_Viewstamped
  import Viewstamped
#endif
#if WITH_Zab
  import Zab
#endif

/// Everything that comes with orrery.
package enum OrreryCatalog {
  /// Every family, in the order in which lists should show them.
  ///
  /// The manifest defines `WITH_<Family>` for those that it builds. The others keep their names here,
  /// so that a scenario of theirs is told what is missing.
  package static let families: [SystemFamily] = [
    SystemFamily("Consensus", protocols: ["raft"]) { family in
      #if WITH_Consensus
        family.provide([.raft], benchmarks: RaftBenchmarks.all)
      #endif
    },
    SystemFamily("ClusterMembership", protocols: ["membership"]) { family in
      #if WITH_ClusterMembership
        family.provide([.membership], benchmarks: MembershipBenchmarks.all)
      #endif
    },
    SystemFamily("Viewstamped", protocols: ["viewstamped"]) { family in
      #if WITH_Viewstamped
        family.provide([.viewstamped], benchmarks: ViewstampedBenchmarks.all)
      #endif
    },
    SystemFamily("MultiPaxos", protocols: ["multi-paxos"]) { family in
      #if WITH_MultiPaxos
        family.provide([.multiPaxos], benchmarks: MultiPaxosBenchmarks.all)
      #endif
    },
    SystemFamily("Zab", protocols: ["zab"]) { family in
      #if WITH_Zab
        family.provide([.zab], benchmarks: ZabBenchmarks.all)
      #endif
    },
    SystemFamily("Locks", protocols: ["locks", "coordination", "redlock"]) { family in
      #if WITH_Locks
        family.provide([.locks, .coordination, .redlock])
      #endif
    },
    SystemFamily("Plans", protocols: ["plans"]) { family in
      #if WITH_Plans
        family.provide([.plans])
      #endif
    },
    SystemFamily("Replication", protocols: ["replication"]) { family in
      #if WITH_Replication
        family.provide([.replication], benchmarks: ReplicationBenchmarks.all)
      #endif
    },
    SystemFamily("MultiLeader", protocols: ["multi-leader"]) { family in
      #if WITH_MultiLeader
        family.provide([.multiLeader], benchmarks: MultiLeaderBenchmarks.all)
      #endif
    },
    SystemFamily("Leaderless", protocols: ["dynamo"]) { family in
      #if WITH_Leaderless
        family.provide([.dynamo], benchmarks: LeaderlessBenchmarks.all)
      #endif
    },
    SystemFamily("AtomicCommit", protocols: ["two-phase-commit"]) { family in
      #if WITH_AtomicCommit
        family.provide([.twoPhaseCommit], benchmarks: CommitBenchmarks.all)
      #endif
    },
    SystemFamily("Percolator", protocols: ["percolator"]) { family in
      #if WITH_Percolator
        family.provide([.percolator], benchmarks: PercolatorBenchmarks.all)
      #endif
    },
    SystemFamily("Transactions", protocols: ["transactions"]) { family in
      #if WITH_Transactions
        family.provide([.transactions], benchmarks: TransactionBenchmarks.all)
      #endif
    },
    SystemFamily("Sagas", protocols: ["saga"]) { family in
      #if WITH_Sagas
        family.provide([.saga])
      #endif
    },
    SystemFamily("LogBroker", protocols: ["log-broker"]) { family in
      #if WITH_LogBroker
        family.provide([.logBroker], benchmarks: LogBrokerBenchmarks.all)
      #endif
    },
    SystemFamily("Ledgers", protocols: ["ledgers"]) { family in
      #if WITH_Ledgers
        family.provide([.ledgers], benchmarks: LedgerBenchmarks.all)
      #endif
    },
    SystemFamily("QueueBroker", protocols: ["queue-broker"]) { family in
      #if WITH_QueueBroker
        family.provide([.queueBroker], benchmarks: QueueBrokerBenchmarks.all)
      #endif
    },
    SystemFamily("DerivedData", protocols: ["derived-data"]) { family in
      #if WITH_DerivedData
        family.provide([.derivedData], benchmarks: DerivedDataBenchmarks.all)
      #endif
    },
    SystemFamily("Batch", protocols: ["batch"]) { family in
      #if WITH_Batch
        family.provide([.batch], benchmarks: BatchBenchmarks.all)
      #endif
    },
    SystemFamily("SchemaEvolution", protocols: ["schema-evolution"]) { family in
      #if WITH_SchemaEvolution
        family.provide([.schemaEvolution], benchmarks: SchemaEvolutionBenchmarks.all)
      #endif
    },
    SystemFamily("EventSourcing", protocols: ["event-sourcing"]) { family in
      #if WITH_EventSourcing
        family.provide([.eventSourcing], benchmarks: EventSourcingBenchmarks.all)
      #endif
    },
    SystemFamily("EndToEnd", protocols: ["end-to-end"]) { family in
      #if WITH_EndToEnd
        family.provide([.endToEnd], benchmarks: EndToEndBenchmarks.all)
      #endif
    },
    SystemFamily("Streams", protocols: ["streams"]) { family in
      #if WITH_Streams
        family.provide([.streams], benchmarks: StreamBenchmarks.all)
      #endif
    },
    SystemFamily("PageViews", protocols: ["page-views"]) { family in
      #if WITH_PageViews
        family.provide([.pageViews], benchmarks: PageViewBenchmarks.all)
      #endif
    },
    SystemFamily("Sharding", protocols: ["sharding"]) { family in
      #if WITH_Sharding
        family.provide([.sharding], benchmarks: ShardingBenchmarks.all)
      #endif
    },
    SystemFamily("PBFT", protocols: ["pbft"]) { family in
      #if WITH_PBFT
        family.provide([.pbft], benchmarks: PBFTBenchmarks.all)
      #endif
    },
    SystemFamily("StorageEngines", protocols: ["storage-engine"]) { family in
      #if WITH_StorageEngines
        family.provide([.storageEngine], benchmarks: StorageBenchmarks.all)
      #endif
    },
    SystemFamily("Maelstrom", protocols: ["maelstrom", "programs"]) {
      $0.provide([.maelstrom, .programs])
    },
  ]

  /// Every system of this build; reading it loads all families.
  package static let systems: [System] = families.flatMap(\.systems)

  /// What speed is measured by.
  package static let benchmarks: [Benchmark] = families.flatMap(\.benchmarks)
}
