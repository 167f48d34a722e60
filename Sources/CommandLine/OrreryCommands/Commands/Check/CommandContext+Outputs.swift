import Terminal
import OrreryPlatform

extension CommandContext {
  /// Refuses outputs that are one of the histories, which only a worker reads; `-` is stdin or stdout.
  func refuseOverwriting(_ inputs: [String], by outputs: [String?]) throws(CommandFailure) {
    for input in inputs {
      FileClaims.noteReading(input == "-" ? "/dev/stdin" : input, as: FileClaims.input)
    }
    for case let output? in outputs where output != "-" {
      try FileClaims.claim(output, at: URL(fileURLWithPath: output).path, as: FileClaims.output)
    }
  }
}
