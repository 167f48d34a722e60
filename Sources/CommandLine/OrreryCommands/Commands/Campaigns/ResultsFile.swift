import Terminal
import Exploration
import OrreryPlatform
import Reporting

/// A file to which a campaign appends what it finds as soon as it finds it, and now and then how it stands.
///
/// Whatever ends the process, `kill -9` included, every finding before that is in the file, and what was
/// not written yet is made again by a campaign that goes on with it.
final class ResultsFile {
  /// The ways to say where a campaign's results go.
  enum Location {
    /// The results go into the file at this path.
    case file(String)
    /// The results go into the folder at this path, which gets one file for each shard.
    case folder(String)

    /// Returns the path of the file that holds the results of a shard.
    func path(of part: CampaignPart) -> String {
      switch self {
      case .file(let path): path
      case .folder(let path): "\(path)/part-\(part.number)\(ResultsFile.suffix)"
      }
    }
  }

  private static let suffix = ".jsonl"
  /// One role for reading and appending: a campaign may add to its own baseline.
  static let role = "a results file"
  /// How a header begins, whose keys are sorted.
  private static let beginning = #"{"digests":"#

  private let path: String
  private let descriptor: Descriptor
  private let limits: CampaignLimits
  private let began = Date()
  private var lastSaved = Date()

  /// Opens the file to begin a campaign behind what is in it, or to go on with the one at its end.
  init(_ path: String, of header: CampaignHeader, goesOn: Bool) throws(CommandFailure) {
    self.path = path
    limits = header.limits
    try OutputKind.results.requireReplaceable(path)
    descriptor = try Self.open(path)
    if !OutputFile.isStream(path), lseek(descriptor.number, 0, SEEK_END) > 0 { try dropTornLine() }
    if !goesOn { append(header) }
  }

  /// The files that a path means: itself, or those of all parts in a folder.
  static func paths(at path: String) -> [String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    let parts = names.filter { $0.hasSuffix(suffix) }.sorted().map { "\(path)/\($0)" }
    return parts.isEmpty ? [path] : parts
  }

  /// The lines of such a file; half a record at its end, as a killed process leaves it, is none.
  static func lines(at path: String) throws(CommandFailure) -> [String] {
    let bytes = try read(path)
    return String(decoding: bytes[..<wholeLength(of: bytes)], as: UTF8.self)
      .components(separatedBy: "\n").filter { !$0.isEmpty }
  }

  /// Every use of a file begins here, so none of a later version is read, cut or appended to.
  private static func read(_ path: String) throws(CommandFailure) -> [UInt8] {
    let bytes = try ScenarioFile.read(path, as: role)
    let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    for (index, line) in lines.enumerated() {
      try ResultsSchema.refuseUnknown(in: Data(line), at: path, line: index + 1)
    }
    return bytes
  }

  private static func wholeLength(of bytes: [UInt8]) -> Int {
    let length = bytes.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    return bytes[length...].first == UInt8(ascii: "{") ? length : bytes.count
  }

  /// Whether a line is the first of a results file, or what a killed process has left of it.
  ///
  /// A record of a later version counts too, so that it is refused for its version.
  static func isBeginning(_ line: String) -> Bool {
    RecordedCampaign.isHeader(line) || line.contains(/"schema": ?"orrery\/(?!1")/)
      || zip(line, beginning).allSatisfy(==) && line.count > 1
  }

  /// Cuts half a record off the end.
  private func dropTornLine() throws(CommandFailure) {
    ftruncate(descriptor.number, off_t(Self.wholeLength(of: try Self.read(path))))
  }

  private static func open(_ path: String) throws(CommandFailure) -> Descriptor {
    let number = OrreryPlatform.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o666)
    guard number >= 0 else {
      throw CommandFailure(
        "\(Program.name): cannot write \(path): \(SystemMessage.text(of: errno))\n",
        code: .outputFailure)
    }
    return Descriptor(owning: number)
  }

  /// Appends records as lines of JSON, and sees them to the operating system together.
  private func append(_ records: any Encodable...) {
    switch RawOutput.write(
      records.map { StableJSON.line($0) + "\n" }.joined(), to: descriptor.number)
    {
    case .complete: return
    case .closed: StandardError.write("\(Program.name): the reader of \(path) has closed it\n")
    case .failed(let code):
      StandardError.write(
        "\(Program.name): cannot write \(path): \(SystemMessage.text(of: code))\n")
    }
    exit(ExitCode.outputFailure.rawValue)
  }

  /// Writes down how the campaign stands if that is due: at most a hundredth of its work is made again.
  func saveIfDue(_ standing: CampaignStanding) {
    let now = Date()
    let interval = max(0.1, now.timeIntervalSince(began) / 100)
    guard now.timeIntervalSince(lastSaved) >= interval else { return }
    lastSaved = now
    save(standing, isOver: false)
  }

  func save(_ standing: CampaignStanding, isOver: Bool) {
    append(CampaignRecord(is_over: isOver, limits: limits, standing: standing))
  }

  /// Writes down a finding, and the standing that has it: `merge` goes by that.
  func save(_ finding: CampaignReport.FindingRecord, in standing: CampaignStanding) {
    append(finding, CampaignRecord(is_over: false, limits: limits, standing: standing))
  }
}
