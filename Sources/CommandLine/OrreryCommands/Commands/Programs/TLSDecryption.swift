import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryWorkers
import Supervisor

/// Decrypts the TLS of a finished run with this machine's Python and libcrypto.
enum TLSDecryption {
  /// Lets the capture of a finished run read its TLS, once it is asked for messages.
  static func offer(to recording: ServerRecording) {
    recording.collectKeys()
    recording.details?.tls.decrypt = records
  }

  /// None if the tools are missing or fail.
  private static func records(keys: [String], flows: [TLSTraffic.Input]) -> [TLSTraffic.Record] {
    guard let python = MachinePath.path(ofProgram: "python3"),
      let child = try? ChildProcess.spawn(
        python, arguments: ["-I", "-S", "-B", "-c", source], standardError: .captured)
    else { return [] }
    // It writes nothing before it has read all.
    _ = child.send(keys.joined(separator: ","))
    for (hello, streams) in flows {
      let texts: [String] = streams.map { Data($0).base64EncodedString() }
      _ = child.send("\(hello),\(texts[0]),\(texts[1])")
    }
    child.closeInput()
    var records: [TLSTraffic.Record] = []
    while !child.openDescriptors.isEmpty {
      _ = child.readErrors()
      for line in child.readOutput(waitingMilliseconds: 100) {
        let fields: [String] = line.components(separatedBy: ",")
        let numbers: [Int] = fields.prefix(4).compactMap { Int($0) }
        guard fields.count == 5, numbers.count == 4, let data = Data(base64Encoded: fields[4])
        else { return [] }
        records.append(
          TLSTraffic.Record(
            flow: numbers[0], side: numbers[1], range: numbers[2]..<numbers[3], bytes: Array(data)))
      }
    }
    return child.wait() == .code(0) ? records : []
  }

  /// The key schedules are those of RFC 5246 (6.3), 5288, 7905 and 8446 (7.1 to 7.3).
  ///
  /// A tag tells the right key, so ciphers and secrets are tried in turn, and no handshake is parsed.
  private static let source: String = #"""
    import base64, ctypes, hmac, re, sys

    for name in ("libcrypto.so.3", "libcrypto.so.1.1", "libcrypto.so"):
        try:
            crypto = ctypes.CDLL(name)
            break
        except OSError:
            pass

    def made(name):
        function = getattr(crypto, "EVP_" + name)
        function.restype = ctypes.c_void_p
        return ctypes.c_void_p(function())

    context = made("CIPHER_CTX_new")
    SUITES = [(made("aes_128_gcm"), 16, "sha256", 4), (made("aes_256_gcm"), 32, "sha384", 4),
              (made("chacha20_poly1305"), 32, "sha256", 12)]
    SET_TAG = 0x11

    def unseal(cipher, key, iv, number, header, sealed):
        nonce = (int.from_bytes(iv, "big") ^ number).to_bytes(12, "big")
        out, size = ctypes.create_string_buffer(len(sealed)), ctypes.byref(ctypes.c_int())
        if (len(sealed) >= 16 and crypto.EVP_DecryptInit_ex(context, cipher, None, key, nonce)
                and crypto.EVP_DecryptUpdate(context, None, size, header, len(header))
                and crypto.EVP_DecryptUpdate(context, out, size, sealed, len(sealed) - 16)
                and crypto.EVP_CIPHER_CTX_ctrl(context, SET_TAG, 16, sealed[-16:])
                and crypto.EVP_DecryptFinal_ex(context, out, size) > 0):
            return out.raw[:-16]

    def expand(secret, label, size, digest):
        return hmac.digest(secret, bytes([0, size, 6 + len(label)]) + b"tls13 " + label + b"\0\1", digest)[:size]

    class Key13:
        def __init__(self, suite, secret):
            self.suite, self.secret, self.number = suite, secret, 0
            self.key, self.iv = expand(secret, b"key", suite[1], suite[2]), expand(secret, b"iv", 12, suite[2])

        def open(self, record):
            plain = (unseal(self.suite[0], self.key, self.iv, self.number, record[:5], record[5:]) or b"").rstrip(b"\0")
            return plain and (plain[-1], plain[:-1])

        def updated(self):
            return [Key13(self.suite, expand(self.secret, b"traffic upd", len(self.secret), self.suite[2]))]

    class Key12:
        def __init__(self, suite, secret, randoms, side):
            self.cipher, size, digest, salt = suite
            seed = chain = b"key expansion" + randoms
            block, self.number = b"", 0
            for _ in range(3):
                chain = hmac.digest(secret, chain, digest)
                block += hmac.digest(secret, chain + seed, digest)
            self.key, self.iv = block[side * size:][:size], block[2 * size + side * salt:][:salt]

        def open(self, record):
            start = 17 - len(self.iv)
            sealed = record[start:]
            header = self.number.to_bytes(8, "big") + record[:3] + max(0, len(sealed) - 16).to_bytes(2, "big")
            number = self.number if start == 5 else 0
            plain = unseal(self.cipher, self.key, self.iv + record[5:start], number, header, sealed)
            return plain is not None and (record[0], plain)

        def updated(self):
            return []

    def opened(stream, start, keys):
        '''Yields each record that is encrypted, with its type and content if a key opens it.'''
        while start < len(stream):
            end = min(len(stream), start + 5 + int.from_bytes(stream[start + 3:start + 5], "big"))
            record = stream[start:end]
            for key in keys:
                if found := key.open(record):
                    if not key.number:
                        keys = [key] + key.updated() + [other for other in keys if not other.number and other != key]
                    key.number += 1
                    yield (start, end, *found, True)
                    break
            else:
                yield start, end, record[0], record, False
            start = end

    def decrypt(flow, hello, client, server):
        random = client[hello + 11:hello + 43]
        answer = re.search(b"(?s)\x16\x03\x03..\x02...\x03\x03(.{32})", server[:1024])
        if not answer or random not in logged:
            return
        sides = []
        for side, (stream, start) in enumerate([(client, hello), (server, answer.start())]):
            keys = [Key12(suite, secret, answer[1] + random, side) if label == "CLIENT_RANDOM" else Key13(suite, secret)
                    for label, secret in logged[random] for suite in SUITES
                    if label == "CLIENT_RANDOM" or label.startswith(("CLIENT", "SERVER")[side])]
            sides.append(list(opened(stream, start, keys)))
        if any(is_open for *_, is_open in sides[0]):
            # MySQL's greeting belongs to the session; the requests for TLS do not.
            sides[1].insert(0, (0, answer.start(), 23, server[:answer.start()] if hello == 36 else b"", True))
            for side, records in enumerate(sides):
                for start, end, kind, plain, _ in records:
                    if kind == 23:
                        print(flow, side, start, end, base64.b64encode(plain).decode(), sep=",")

    log, *flows = sys.stdin.read().splitlines()
    logged = {}
    for label, random, secret in map(str.split, log.split(",")):
        if len(secret) <= 96:
            logged.setdefault(bytes.fromhex(random), []).append((label, bytes.fromhex(secret)))
    for flow, line in enumerate(flows):
        hello, *streams = line.split(",")
        decrypt(flow, int(hello), *map(base64.b64decode, streams))
    """#
}
