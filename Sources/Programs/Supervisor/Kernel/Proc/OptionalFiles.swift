#if os(Linux)
import OrreryBase

/// The files of `/proc` and `/sys` that an ordinary virtual machine may lack too.
///
/// A program that looks for one is not reported as using a feature that Orrery does not simulate.
enum OptionalFiles {
  /// The entries that a real machine may lack in each folder of `/proc` and `/sys`, separated by spaces, with `N` for
  /// any number.
  private static let names: [String: String] = [
    "/proc": "bc config.gz device-tree efi iSeries pressure sysinfo version_signature vz xen",
    "/proc/N": "attr ctty",
    "/proc/N/task/N": "attr ctty",
    "/proc/sys/kernel": "rtsig-max unprivileged_userns_clone yama",
    "/sys": "firmware hypervisor",
    "/sys/class": "dmi drm hwmon infiniband power_supply powercap thermal",
    "/sys/class/net/ethN": "device wireless",
    "/sys/class/net/lo": "device wireless",
    "/sys/devices": "cpu_atom cpu_core",
    "/sys/devices/system/cpu":
      "cpuN cpufreq cpuidle dispatching intel_pstate nohz_full vulnerabilities",
    "/sys/devices/system/cpu/cpuN":
      "acpi_cppc address configure cpu_capacity cpufreq cpuidle lN_icache_size microcode polarization tsc_freq_khz",
    "/sys/devices/system/cpu/cpuN/cache": "indexN",
    "/sys/devices/system/cpu/cpuN/cache/indexN": "allocation_policy write_policy",
    "/sys/devices/system/cpu/cpuN/topology": "book_id book_siblings drawer_id drawer_siblings",
    "/sys/devices/system/node": "nodeN",
    "/sys/fs": "selinux smackfs",
    // The hierarchies of cgroup v1.
    "/sys/fs/cgroup":
      "blkio cpu cpu,cpuacct cpuacct cpuset devices freezer memory pids systemd unified",
    "/sys/kernel": "debug security tracing",
    "/sys/kernel/mm": "redhat_transparent_hugepage",
    "/sys/kernel/mm/hugepages": "hugepages-NkB",
    "/sys/kernel/mm/transparent_hugepage": "hugepages-NkB",
  ]

  /// Whether a missing path is one of the optional files; the path must end with its first missing component.
  static func contains(_ path: String) -> Bool {
    let pattern: String = path.reduce(into: "") { text, letter in
      if !letter.isNumber { text.append(letter) } else if text.last != "N" { text.append("N") }
    }
    guard let folder = pattern.parentFolder, let listed = names[folder]
    else {
      return false
    }
    return listed.split(separator: " ").contains(pattern.fileName[...])
  }
}
#endif
