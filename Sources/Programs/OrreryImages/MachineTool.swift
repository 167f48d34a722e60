import OrreryLinux
import OrreryPlatform

/// Why an image cannot be had, or a tool has failed, as a clause.
package struct ImageError: Error, Sendable, CustomStringConvertible {
  package let description: String
  /// Whether a source lacks the image, as opposed to failing to supply it.
  package private(set) var isAbsence: Bool = false
  /// Whether a source has the tag of a pinned name, and cannot tell whether the digest fits.
  package private(set) var lacksDigests: Bool = false
  package internal(set) var isOfOtherPlatform: Bool = false

  package init(_ description: String) { self.description = description }

  init(absence description: String) {
    self.description = description
    isAbsence = true
  }

  init(withoutDigests description: String) {
    self.init(absence: description)
    lacksDigests = true
  }

  /// Takes the reason from `errno`.
  init(failureTo action: String) {
    description = "cannot \(action): \(SystemMessage.text(of: errno))"
  }
}

/// Runs a program of the user's machine, such as docker or gzip, unsupervised.
package enum MachineTool {
  /// All that a command prints.
  package static func output(of words: [String]) throws(ImageError) -> [UInt8] {
    try reading(words) { (try? Descriptor.read($0.number, atMost: 64 << 20)) ?? [] }
  }

  /// Passes a command's stdout to `work`; if the command fails, the error quotes the last line of its stderr.
  static func reading<Value>(
    _ words: [String], from input: Descriptor? = nil,
    work: (Descriptor) throws(ImageError) -> Value
  ) throws(ImageError) -> Value {
    guard let path = MachinePath.path(ofProgram: words[0]) else {
      throw ImageError("\(words[0]) is not installed")
    }
    guard let errors = tmpfile() else { throw ImageError(failureTo: "make a temporary file") }
    defer { fclose(errors) }
    let (child, output) = try start(path, words: words, input: input, errors: fileno(errors))
    let result: Result<Value, ImageError> = Result { () throws(ImageError) in try work(output) }
    let isCutOff: Bool = (try? Descriptor.read(output.number, atMost: 1))?.isEmpty != true
    if isCutOff { kill(-child, SIGKILL) }
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0, errno == EINTR {}
    guard status != 0, !isCutOff else { return try result.get() }
    lseek(fileno(errors), 0, SEEK_SET)
    let said: [UInt8] = (try? Descriptor.read(fileno(errors), atMost: 1 << 20)) ?? []
    let last: ArraySlice<UInt8> = said.split(separator: 10).last?.prefix(400) ?? []
    throw ImageError("\(words[0]) failed: \(String(decoding: last, as: UTF8.self))")
  }

  private static func start(_ path: String, words: [String], input: Descriptor?, errors: Int32)
    throws(ImageError) -> (pid_t, Descriptor)
  {
    do throws(ProcessError) {
      let (reading, writing) = try Descriptor.pipe()
      let input: Descriptor = if let input { input } else { try Descriptor.pipe().reading }
      defer { withExtendedLifetime((input, writing)) {} }
      var plan: SpawnPlan = SpawnPlan()
      for (number, own) in [input.number, writing.number, errors].enumerated() {
        plan.connect(own, to: Int32(number))
      }
      return (try plan.start(path, words: words), reading)
    } catch {
      throw ImageError("\(error)")
    }
  }
}
