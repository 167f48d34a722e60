import CSupervisor
import Determinism
import OrreryImages
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The checksums of the programs and files that a scenario names, each listed under the name that the scenario uses.
///
/// They cover only the contents, so they are equal wherever the files lie. Libraries are not covered.
package struct ProgramFiles {
  /// The fingerprints computed so far, by path, so that a process reads each file only once.
  private static let known: Mutex<[String: Digest]> = Mutex([:])

  package private(set) var fingerprints: [(name: String, text: String)] = []
  /// The scenario's folder, in which relative paths start; nil unless the programs are real servers.
  private let folder: String?

  package init(commands: [[String]], files: [String], serversIn folder: String?) {
    self.folder = folder
    for command in commands {
      if let reference = command.first.flatMap(ContainerImage.reference) {
        let image: ContainerImage? = try? .named(reference, from: folder ?? ".")
        if let image { fingerprints.append((command[0], image.digest)) }
        continue
      }
      if let program = command.first { add(program: program) }
      for word in command.dropFirst().flatMap({ $0.split(separator: ":") }).map(String.init) {
        add(word, at: path(of: word))
      }
    }
    for name in files { add(name, at: path(of: "./" + name)) }
  }

  /// The path of the file that a word of a command names, or nil; a word without a dot or a slash names none.
  private func path(of word: String) -> String? {
    guard word.contains(where: "./".contains), !word.allSatisfy("./".contains) else { return nil }
    let prefixes: [String] = ["$ORRERY_FOLDER/", "${ORRERY_FOLDER}/", NodePaths.scenario + "/"]
    let inner: String =
      prefixes.first(where: word.hasPrefix).map { String(word.dropFirst($0.count)) } ?? word
    // Any other folder with an absolute path may be as large as /usr.
    if inner.hasPrefix("/") { return MachinePath.isFile(inner) ? inner : nil }
    let path: String = "\(folder ?? ".")/\(inner)"
    return access(path, F_OK) == 0 ? path : nil
  }

  private mutating func add(program word: String) {
    add(word, at: path(of: word) ?? (word.contains("/") ? nil : MachinePath.path(ofProgram: word)))
  }

  private mutating func add(_ name: String, at path: String?) {
    guard let path, !fingerprints.contains(where: { $0.name == name }) else { return }
    let digest: Digest = Self.known.withLock { known in
      let digest: Digest = known[path] ?? Self.digest(of: path)
      known[path] = digest
      return digest
    }
    fingerprints.append((name, digest.description))
    for program in Self.programs(startedBy: path) { add(program: program) }
  }

  /// The words after `exec` or `command -v` in a shell script, which is how a start script names its server.
  private static func programs(startedBy path: String) -> [String] {
    guard MachinePath.isFile(path) else { return [] }
    let file: Descriptor = Descriptor(owning: open(path, O_RDONLY | O_CLOEXEC))
    let bytes: [UInt8] = (try? Descriptor.read(file.number, atMost: 1 << 16)) ?? []
    guard path.hasSuffix(".sh") || bytes.starts(with: "#!".utf8) else { return [] }
    let lines: [[Substring]] = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map {
      $0.split { " \t;\"'()|".contains($0) }
    }
    let starters: [[Substring]] = [["exec"], ["command", "-v"]]
    return lines.filter { $0.first?.hasPrefix("#") == false }.flatMap { words -> [String] in
      let indices: [Int] = words.indices.filter { index in
        starters.contains { words[..<index].suffix($0.count).elementsEqual($0) }
      }
      return indices.map { String(words[$0]) }.filter { $0 != "$" }
    }
  }

  /// The checksum of a file or folder; in a folder it skips hidden files, Python's caches and links to other folders.
  private static func digest(of path: String) -> Digest {
    if MachinePath.isFile(path) { return Digest(resuming: orrery_checksum(path)) }
    var digest: Digest = Digest()
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    for name in names.sorted() where !name.hasPrefix(".") && name != "__pycache__" {
      var status = stat()
      let inner: String = "\(path)/\(name)"
      digest.absorb(name)
      if MachinePath.isFile(inner)
        || lstat(inner, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
      {
        digest.absorb(Self.digest(of: inner).value)
      }
    }
    return digest
  }
}
