import Determinism
import Supervisor
import Text

/// The keys of a role about its mounts and its machine.
extension StrictObject {
  /// `volumes` and `tmpfs`; call after `disk`, and before `files`.
  mutating func readMounts(into layout: inout NodeLayout) throws(ScenarioError) {
    _ = try optional("volumes")?.list { (value) throws(ScenarioError) in
      try value.addVolume(to: &layout)
    }
    _ = try optional("tmpfs")?.list { (value) throws(ScenarioError) in
      let path: String = try value.folder(at: value.text(), in: layout)
      if layout.image == nil, let objection = layout.objection(toDisk: path) {
        throw value.failure("\(path) \(objection)")
      }
      layout.temporary.append(path)
    }
  }

  /// Call after `files`.
  mutating func readProtections(into layout: inout NodeLayout) throws(ScenarioError) {
    _ = try optional("read_only")?.list { (value) throws(ScenarioError) in
      let path: String = try value.folder(at: value.text(), in: layout)
      guard (layout.disk + layout.temporary + layout.placements.map(\.path)).contains(path) else {
        throw value.failure(
          "\(path) is not among the role's mounts", hint: "name a path of files, disk or tmpfs")
      }
      layout.readOnly.append(path)
    }
  }

  mutating func readMachine(into layout: inout NodeLayout) throws(ScenarioError) {
    layout.settings.memory = try optional("memory_mib", otherwise: "system.options.memory_mib")?
      .integer(in: 1...1 << 20)
    layout.settings.processors = try optional("processors", otherwise: "system.options.processors")?
      .integer(in: 1...64)
    // CSupervisor.c sets the default.
    layout.settings.descriptors = try optional("descriptors", otherwise: "4096")?.integer(
      in: 16...1 << 20)
    layout.settings.extraHosts = try optional("extra_hosts")?.hostLines() ?? []
    for (key, field, usual) in [
      ("init", \NodeOptions.hasInit, "false with an image, or else true"),
      (
        "stdin_open", \NodeOptions.keepsInputOpen,
        "false with an image and for a test program, or else true"
      ),
    ] {
      guard let value = optional(key, otherwise: usual) else { continue }
      layout.settings[keyPath: field] = try value.boolean()
      guard layout.image == nil else { continue }
      throw value.failure("\(key) needs an image", hint: "remove it; the default is \(usual)")
    }
  }
}

extension StrictValue {
  /// `NAME:PATH`, perhaps with `:ro`.
  fileprivate func addVolume(to layout: inout NodeLayout) throws(ScenarioError) {
    var parts: [String] = try text().split(separator: ":", omittingEmptySubsequences: false).map(
      String.init)
    let mode: String? = parts.count == 3 ? parts.removeLast() : nil
    guard parts.count == 2, parts[0].isVolumeName, ["ro", "rw"].contains(mode ?? "rw") else {
      throw failure(
        "a volume needs a name and a path", hint: #"as in "checkpoints:/data" or "certs:/certs:ro""#
      )
    }
    try addFolder(parts[1], to: &layout)
    let path: String = layout.disk[layout.disk.count - 1]
    guard !layout.shared.contains(where: { $0.path == path }) else {
      throw failure("\(path) is named twice")
    }
    layout.shared.append(NodeLayout.Mount(of: parts[0], at: path))
    if mode == "ro" { layout.readOnly.append(path) }
  }

  /// A list of volumes, or an object that gives each its options.
  func exports() throws(ScenarioError) -> [VolumeExport] {
    guard !isList else {
      return try list { (name) throws(ScenarioError) in VolumeExport(of: try name.text()) }
    }
    return try object { (all) throws(ScenarioError) in
      var exports: [VolumeExport] = []
      for name in all.keys {
        var export: VolumeExport = VolumeExport(of: name)
        try all.required(name).object { (options) throws(ScenarioError) in
          export.lease = max(
            try options.value("lease", default: .duration(Nanoseconds(export.lease))).duration()
              .count,
            Nanoseconds.seconds(1).count)
          export.attributeTimeout =
            try options.value("actimeo", default: .duration(Nanoseconds(export.attributeTimeout)))
            .duration().count
        }
        exports.append(export)
      }
      return exports
    }
  }

  fileprivate func hostLines() throws(ScenarioError) -> [String] {
    let all: [ServerProgram.Pair] = try pairs()
    for pair in all
    where !("a" + pair.name).isIdentifier(besides: "-.")
      || !pair.text.allSatisfy({ $0.isHexDigit || ".:".contains($0) })
    {
      throw failure(
        "extra_hosts needs host names with IP addresses",
        hint: #"as in { "db.internal": "10.0.0.1" }"#)
    }
    return all.map { "\($0.text) \($0.name)" }
  }
}

extension String {
  fileprivate var isVolumeName: Bool { !isEmpty && ("a" + self).isIdentifier(besides: "-.") }
}
