#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Gives a node what its run's seed has drawn for the machine.
extension Host {
  func applyConditions() {
    guard let conditions = plan.conditions else { return }
    stack.quirks = conditions.sockets
    let hooks: [(name: String, text: String)] = plan.limits(ofNode: nodeIndex).runners?.files ?? []
    guard !conditions.suiteFiles.isEmpty || !hooks.isEmpty else { return }
    let folder: String = "\(annex)/out/\(conditions.suiteFolder)"
    mkdir(folder, 0o755)
    for file in hooks { FileTree.write(file.text, to: "\(folder)/\(file.name)") }
    for file in conditions.suiteFiles { FileTree.write(file.text, to: "\(folder)/\(file.name)") }
  }

  /// The time that a file gets if it is changed when the wall clock shows a time since the epoch.
  func fileTime(at wallClock: RawInstant) -> RawInstant {
    guard let tick = plan.conditions?.fileTick else { return wallClock }
    return wallClock - (plan.epoch + wallClock) % tick.count
  }

  /// The variable that sets the drawn time zone; none for an image, which may lack the zone's rules.
  var zoneVariables: [String] {
    plan.conditions?.timeZone.flatMap { container == nil ? ["TZ=\($0)"] : nil } ?? []
  }

  /// The entries of a directory in the drawn order.
  ///
  /// For half of the keys it depends only on their names, as on ext4. For the others two folders with the same names
  /// differ, as they may on tmpfs, XFS and Btrfs.
  func ordered(_ entries: [DirectoryFile.Entry], in folder: String) -> [DirectoryFile.Entry] {
    guard let key = plan.conditions?.listingKey else { return entries }
    let own: UInt64 = key.isMultiple(of: 2) ? 0 : Digest(of: Array(folder.utf8)).value
    let draw: Draw = Randomness(seed: key ^ own).draw(.nodeChoice)
    return entries.map { (rank: draw.purpose(Digest(of: $0.name).value).bits, entry: $0) }
      .sorted { $0.rank < $1.rank }.map(\.entry)
  }

  /// The sources of randomness of the program that starts next, if the run tells them apart.
  var randomSources: ProgramRandomness.Sources? {
    plan.conditions.map {
      // Even a steady source must differ between nodes and restarts, or their identifiers would collide.
      ProgramRandomness.Sources(
        steady: $0.steadySources,
        steadySeed: Randomness(seed: 0).draw(.nodeChoice, UInt64(nodeIndex), launches).bits)
    }
  }
}
#endif
