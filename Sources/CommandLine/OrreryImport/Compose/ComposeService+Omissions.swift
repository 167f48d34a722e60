import Text

/// Reports the keys of a Compose service that the simulation cannot reproduce, as warnings or as errors that stop the
/// import.
extension ComposeService {
  /// The keys of a Compose service that need no warning, because Orrery reproduces them or they mean nothing to a
  /// running container.
  private static let understood: [Substring] = """
    image build pull_policy profiles command entrypoint environment env_file user working_dir volumes secrets configs
    scale depends_on healthcheck restart stop_signal stop_grace_period ports expose hostname container_name networks
    links deploy privileged pull_refresh_after volumes_from tmpfs extra_hosts network_mode init stdin_open ulimits
    mem_limit cpus cpu_count cpu_quota cpu_period cpuset deploy.replicas deploy.restart_policy deploy.resources
    deploy.resources.limits deploy.resources.limits.memory deploy.resources.limits.cpus ulimits.nofile aliases
    """.split(whereSeparator: \.isWhitespace)

  /// The keys of a Compose service that Orrery ignores and reports as harmless.
  ///
  /// They only describe or restrict a container, or grant what every simulated machine has.
  private static let harmless: [Substring] = """
    logging labels label_file annotations platform attach develop tty read_only cap_drop security_opt group_add
    userns_mode isolation shm_size storage_opt mem_reservation mem_swappiness memswap_limit oom_kill_disable
    oom_score_adj pids_limit cpu_shares cpu_percent blkio_config cgroup cgroup_parent dns_opt mac_address priority
    gw_priority deploy.labels deploy.mode deploy.placement deploy.endpoint_mode deploy.update_config
    deploy.rollback_config deploy.resources.reservations deploy.resources.limits.pids ulimits.nproc ulimits.core
    """.split(whereSeparator: \.isWhitespace)

  /// Adds `what`, a Compose setting that the simulation will not reproduce, to the warnings for the user, as harmless
  /// or as possibly needed.
  mutating func omit(_ what: String, isHarmless: Bool) {
    if isHarmless { harmlessOmissions.append(what) } else { omissions.append(what) }
  }

  /// Records an error for each request of the Compose service for access to the host, such as `privileged`, and a
  /// warning for each key that Orrery ignores.
  mutating func listTheRest() {
    if resolved[["privileged"]]?.scalar == "true" { refusals.append("privileged") }
    if resolved[["use_api_socket"]]?.scalar == "true" { refusals.append("the Docker socket") }
    if resolved[["network_mode"]]?.scalar == "host" { refusals.append("network_mode: host") }
    let devices: [[String]] = [
      ["devices"], ["gpus"], ["deploy", "resources", "reservations", "devices"],
    ]
    if devices.contains(where: { resolved[$0]?.children.isEmpty == false }) {
      refusals.append("devices")
    }
    let sections: [[String]] = [
      [], ["deploy"], ["deploy", "resources"], ["deploy", "resources", "limits"], ["ulimits"],
    ]
    let keys: [String] =
      sections.flatMap { path in
        Self.stated(in: resolved[path]).map { (path + [$0]).joined(separator: ".") }
      } + (resolved[["networks"]]?.children ?? []).flatMap { Self.stated(in: $0.value) }
    for key in keys where !Self.understood.contains(key[...]) {
      omit(key, isHarmless: Self.harmless.contains(key[...]))
    }
  }

  /// Returns the keys of a mapping in a Compose file, such as `deploy`, whose values are neither false nor empty,
  /// without extensions (`x-…`).
  private static func stated(in section: JSON5Value?) -> [String] {
    (section?.children ?? []).filter { key, value in
      !key.hasPrefix("x-") && (value.scalar ?? "false" != "false" || !value.children.isEmpty)
    }.map(\.step)
  }
}
