#if os(Linux)
/// The files of `/sys`: one socket with a core for each processor, one NUMA node, and one disk.
struct DeviceFiles {
  private static let fixed: String = """
    block/vda/dev 254:0\nblock/vda/queue/hw_sector_size 512\nblock/vda/queue/logical_block_size 512
    block/vda/queue/physical_block_size 512\nblock/vda/queue/read_ahead_kb 128\nblock/vda/queue/rotational 0
    block/vda/queue/scheduler [none]\nblock/vda/stat 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
    kernel/mm/transparent_hugepage/defrag always defer defer+madvise madvise [never]
    kernel/mm/transparent_hugepage/enabled always madvise [never]
    kernel/mm/transparent_hugepage/khugepaged/max_ptes_none 0
    """

  let machine: Machine

  private var list: String { Machine.list(machine.everyProcessor) }
  private var bits: String { machine.bits(machine.everyProcessor) }

  var entries: ProcEntry.Listing {
    let clock: String = "clocksource/clocksource0/"
    let system: ProcEntry = .listing {
      ProcEntry.tree("\(clock)available_clocksource tsc\n\(clock)current_clocksource tsc")
        + [("cpu", .listing { processors }), ("node", .listing { nodes })]
    }
    let others: ProcEntry.Listing = [
      ("devices", .listing { [("system", system)] }),
      ("fs", .listing { [("cgroup", .listing { [] })] }),
    ]
    return ProcEntry.tree(Self.fixed) + others
  }

  private var processors: ProcEntry.Listing {
    let table: String =
      "isolated \nkernel_max 63\noffline \nonline \(list)\npossible \(list)\npresent \(list)"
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
      ("node0", .link("../../node/node0")), ("online", .line("1")),
      ("topology", .listing { ProcEntry.tree(topology) }),
    ]
  }

  private var nodes: ProcEntry.Listing {
    let (all, free): (Int, Int) = (Machine.memory >> 10, Machine.freeMemory >> 10)
    let memory: ProcEntry = .line(
      "Node 0 MemTotal: \(all) kB\nNode 0 MemFree: \(free) kB\nNode 0 MemUsed: \(all - free) kB")
    let node: ProcEntry = .listing {
      let links: ProcEntry.Listing = (0..<machine.processors).map {
        ("cpu\($0)", .link("../../cpu/cpu\($0)"))
      }
      return links + ProcEntry.tree("cpulist \(list)\ncpumap \(bits)\ndistance 10") + [
        ("meminfo", memory)
      ]
    }
    return ProcEntry.tree("has_cpu 0\nhas_memory 0\nonline 0\npossible 0") + [("node0", node)]
  }
}
#endif
