import Glibc

let changes = [
  (#""dest""#, #""from""#), (#""src""#, #""dest""#), (#""from""#, #""src""#),
  (#""msg_id""#, #""in_reply_to""#), (#":"init""#, #":"init_ok""#), (#":"echo""#, #":"echo_ok""#),
]
while let line = readLine(strippingNewline: false) {
  let reply = changes.reduce(line) { $0.replacing($1.0, with: $1.1) }
  Task.detached {
    if line.contains(#""echo""#) { try await Task.sleep(for: .milliseconds(50)) }
    _ = write(1, reply, reply.utf8.count)
  }
}
