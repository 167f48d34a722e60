#if os(Linux)
import OrreryBase
import OrreryTCP

/// Generates a node's simulated `/sys`.
///
/// It shows one CPU socket with a core for each processor, one NUMA node, one disk, and one cgroup.
struct DeviceFiles {
  private static let fixed: String = """
    block/vda/dev 254:0\nblock/vda/queue/hw_sector_size 512\nblock/vda/queue/logical_block_size 512
    block/vda/queue/physical_block_size 512\nblock/vda/queue/read_ahead_kb 128\nblock/vda/queue/rotational 0
    block/vda/queue/scheduler [none]\nblock/vda/stat 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
    kernel/mm/hugepages/hugepages-2048kB/free_hugepages 0\nkernel/mm/hugepages/hugepages-2048kB/nr_hugepages 0
    kernel/mm/hugepages/hugepages-2048kB/nr_overcommit_hugepages 0
    kernel/mm/transparent_hugepage/defrag always defer defer+madvise madvise [never]
    kernel/mm/transparent_hugepage/enabled always madvise [never]
    kernel/mm/transparent_hugepage/hpage_pmd_size 2097152
    kernel/mm/transparent_hugepage/khugepaged/max_ptes_none 0
    kernel/mm/transparent_hugepage/shmem_enabled always within_size advise [never] deny force
    """
  /// The processor's caches; the last is shared by all cores, and has the size that `/proc/cpuinfo` gives.
  private static let caches: [(level: Int, type: String, kibibytes: Int)] = [
    (1, "Data", 32), (1, "Instruction", 32), (2, "Unified", 256), (3, "Unified", 16_384),
  ]

  let tree: ProcTree

  private var machine: Machine { tree.machine }
  private var list: String { Machine.list(machine.everyProcessor) }
  private var bits: String { machine.bits(machine.everyProcessor) }

  var entries: ProcEntry.Listing {
    let clock: String = "clocksource/clocksource0/"
    let system: ProcEntry = .listing {
      ProcEntry.tree("\(clock)available_clocksource tsc\n\(clock)current_clocksource tsc")
        + [("cpu", .listing { processors }), ("node", .listing { nodes })]
    }
    let others: ProcEntry.Listing = [
      ("class", .listing { [("net", .listing { interfaces })] }),
      ("devices", .listing { [("system", system)] }),
      ("fs", .listing { [("cgroup", .listing { controlGroup })] }),
    ]
    return ProcEntry.tree(Self.fixed) + others
  }

  private var processors: ProcEntry.Listing {
    let table: String =
      "isolated \nkernel_max 63\noffline \nonline \(list)\npossible \(list)\npresent \(list)\nsmt/active 0"
    return ProcEntry.tree(table)
      + (0..<machine.processors).map { number in ("cpu\(number)", .listing { processor(number) }) }
  }

  private func processor(_ number: Int) -> ProcEntry.Listing {
    let own: String = machine.bits(1 << UInt64(number))
    let topology: String = """
      core_cpus \(own)\ncore_cpus_list \(number)\ncore_id \(number)\ncore_siblings \(bits)
      core_siblings_list \(list)\ndie_id 0\npackage_cpus \(bits)\npackage_cpus_list \(list)
      physical_package_id 0\nthread_siblings \(own)\nthread_siblings_list \(number)
      """
    return [
      ("cache", .listing { caches(of: number) }),
      ("node0", .link("../../node/node0")), ("online", .line("1")),
      ("topology", .listing { ProcEntry.tree(topology) }),
    ]
  }

  private func caches(of processor: Int) -> ProcEntry.Listing {
    Self.caches.enumerated().map { index, cache -> (name: String, entry: ProcEntry) in
      let users: UInt64 = cache.level == 3 ? machine.everyProcessor : 1 << UInt64(processor)
      let table: String = """
        coherency_line_size 64\nid \(users.trailingZeroBitCount)\nlevel \(cache.level)
        number_of_sets \(cache.kibibytes * 2)\nphysical_line_partition 1\nshared_cpu_list \(Machine.list(users))
        shared_cpu_map \(machine.bits(users))\nsize \(cache.kibibytes)K\ntype \(cache.type)\nways_of_associativity 8
        """
      return ("index\(index)", .listing { ProcEntry.tree(table) })
    }
  }

  private var interfaces: ProcEntry.Listing {
    tree.host.stack.interfaces.map { interface -> (name: String, entry: ProcEntry) in
      let address: String = interface.hardwareAddress.map { String($0, width: 2, radix: 16) }
        .joined(
          separator: ":")
      let table: String = """
        address \(address)\ncarrier 1\nifindex \(interface.index)\nmtu \(interface.largestPacket)
        operstate \(interface.name == "lo" ? "unknown" : "up")\ntype \(interface.hardwareType)
        """
      return (interface.name, .listing { ProcEntry.tree(table) })
    }
  }

  /// The files of `/sys/fs/cgroup`, whose limits and usage are those of the whole node.
  private var controlGroup: ProcEntry.Listing {
    let table: String = """
      cgroup.controllers cpuset cpu memory pids\ncpu.max \(machine.processors * 100_000) 100000\ncpu.weight 100
      cpuset.cpus \(list)\ncpuset.cpus.effective \(list)\ncpuset.mems 0\ncpuset.mems.effective 0
      memory.high max\nmemory.low 0\nmemory.max \(machine.memory)\nmemory.min 0\nmemory.swap.current 0
      memory.swap.max 0\npids.current \(tree.kernel.table.threads.count)\npids.max max
      """
    let busy: Int64 = tree.kernel.clock.reading(of: .processor) / 1_000
    let time: String =
      "usage_usec \(busy)\nuser_usec \(busy)\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0"
    let statistics: ProcEntry.Listing = [
      ("cpu.stat", .line(time)), ("memory.current", .line("\(MemoryMap.usage(in: tree))")),
      ("memory.stat", .line(memoryStatistics)),
    ]
    return ProcEntry.tree(table) + statistics
  }

  private var memoryStatistics: String {
    let used: Int = MemoryMap.usage(in: tree)
    return """
      anon \(used)\nfile 0\nkernel 0\nsock 0\nshmem 0\nfile_dirty 0\ninactive_anon 0\nactive_anon \(used)
      inactive_file 0\nactive_file 0\nunevictable 0\nslab_reclaimable 0
      """
  }

  private var memoryOfNode: String {
    let (all, used): (Int, Int) = (machine.memory >> 10, MemoryMap.usage(in: tree) >> 10)
    return
      "Node 0 MemTotal: \(all) kB\nNode 0 MemFree: \(all - used) kB\nNode 0 MemUsed: \(used) kB"
  }

  private var nodes: ProcEntry.Listing {
    let node: ProcEntry = .listing {
      let links: ProcEntry.Listing = (0..<machine.processors).map {
        ("cpu\($0)", .link("../../cpu/cpu\($0)"))
      }
      return links + ProcEntry.tree("cpulist \(list)\ncpumap \(bits)\ndistance 10") + [
        ("meminfo", .line(memoryOfNode))
      ]
    }
    return ProcEntry.tree("has_cpu 0\nhas_memory 0\nonline 0\npossible 0") + [("node0", node)]
  }
}
#endif
