#if os(Linux)
import Determinism
import OrreryBase
import OrreryPlatform
import OrreryTCP

/// Generates a node's simulated `/proc/sys`, in which no file can be written.
struct KernelSettings {
  static let release: String = "6.1.0"

  /// The files of `/proc/sys/kernel`, each as its name and its text.
  ///
  /// `pid_max` lies above the virtual IDs, and so above what Linux allows.
  private static let ofKernel: String = """
    cap_last_cap 40\ncore_pattern core\ncore_uses_pid 0\ndomainname (none)\nmsgmax 8192\nmsgmnb 16384
    msgmni 32000\nngroups_max 65536\nnuma_balancing 0\nosrelease \(release)\nostype Linux\noverflowgid 65534
    overflowuid 65534\nperf_event_paranoid 3\npid_max 9999999\nrandomize_va_space 2
    sem 32000\t1024000000\t500\t32000\nshmall 18446744073692774399\nshmmax 18446744073692774399\nshmmni 4096
    threads-max 65536\nversion #1 SMP
    """
  private static let others: String = """
    crypto/fips_enabled 0
    fs/aio-max-nr 65536\nfs/aio-nr 0\nfs/epoll/max_user_watches 1048576\nfs/file-max 1048576
    fs/file-nr 1024\t0\t1048576\nfs/inotify/max_queued_events 16384\nfs/inotify/max_user_instances 128
    fs/inotify/max_user_watches 65536\nfs/nr_open 1048576\nfs/pipe-max-size 1048576\nfs/suid_dumpable 0
    net/core/netdev_max_backlog 1000\nnet/core/rmem_default \(SocketOptions.usualBuffer)
    net/core/rmem_max \(SocketOptions.usualBuffer)\nnet/core/somaxconn 4096
    net/core/wmem_default \(SocketOptions.usualBuffer)\nnet/core/wmem_max \(SocketOptions.usualBuffer)
    net/ipv4/ip_forward 0\nnet/ipv4/ip_local_port_range 32768\t60999\nnet/ipv4/ip_nonlocal_bind 0
    net/ipv4/ip_local_reserved_ports \nnet/ipv4/ip_unprivileged_port_start 0
    net/ipv4/tcp_congestion_control cubic\nnet/ipv4/tcp_fastopen 0\nnet/ipv4/tcp_fin_timeout 60
    net/ipv4/tcp_keepalive_intvl 75\nnet/ipv4/tcp_keepalive_probes 9\nnet/ipv4/tcp_keepalive_time 7200
    net/ipv4/tcp_max_syn_backlog 4096\nnet/ipv4/tcp_retries2 15\nnet/ipv4/tcp_rmem 4096\t131072\t6291456
    net/ipv4/tcp_syn_retries 6\nnet/ipv4/tcp_syncookies 1\nnet/ipv4/tcp_wmem 4096\t16384\t4194304
    net/ipv6/bindv6only 0\nnet/ipv6/conf/all/disable_ipv6 0
    vm/dirty_background_ratio 10\nvm/dirty_expire_centisecs 3000\nvm/dirty_ratio 20
    vm/dirty_writeback_centisecs 500\nvm/max_map_count 1048576\nvm/min_free_kbytes 67584\nvm/mmap_min_addr 65536
    vm/nr_hugepages 0\nvm/overcommit_memory 1\nvm/overcommit_ratio 50\nvm/swappiness 1\nvm/zone_reclaim_mode 0
    """

  let tree: ProcTree

  var entries: ProcEntry.Listing {
    let random: ProcEntry.Listing = [
      ("boot_id", .line(Self.identifier(from: bootBytes))), ("entropy_avail", .line("256")),
      ("poolsize", .line("256")),
      ("uuid", .line(Self.identifier(from: tree.kernel.randomness.bytes(count: 16)))),
    ]
    let own: ProcEntry.Listing = [
      ("hostname", .line(tree.host.hostname)), ("random", .listing { random }),
    ]
    return ProcEntry.tree(Self.others) + [
      ("kernel", .listing { ProcEntry.tree(Self.ofKernel) + own })
    ]
  }

  /// The bytes of `boot_id`, which are new at each start of the node's program since they derive from its seeded
  /// process ID.
  private var bootBytes: [UInt8] {
    let first: pid_t = tree.kernel.table.processes.first?.virtualIdentifier ?? 0
    let draw: Draw = Randomness(seed: UInt64(first)).draw(.nodeChoice, UInt64(tree.host.nodeIndex))
    return [draw.purpose(1).bits, draw.purpose(2).bits].withUnsafeBytes { Array($0) }
  }

  /// Formats 16 random bytes as a UUID of version 4.
  private static func identifier(from random: [UInt8]) -> String {
    var bytes: [UInt8] = random
    (bytes[6], bytes[8]) = (bytes[6] & 0x0f | 0x40, bytes[8] & 0x3f | 0x80)
    return bytes.enumerated().map {
      ([4, 6, 8, 10].contains($0) ? "-" : "") + String($1, width: 2, radix: 16)
    }
    .joined()
  }
}
#endif
