/// The driver behind `clients.http`, which sends what it is given and judges nothing.
///
/// Each request has a connection of its own and is never repeated, so only a failure to connect is definite.
package enum HTTPClient {
  /// What a scenario is said to start; the last word stands for the source.
  package static let command: [String] = ["python3", "-I", "-S", "-c", "orrery.http_client"]

  /// The words that run for a command.
  package static func words(for written: [String]) -> [String]? {
    written == command ? command.dropLast() + [source] : nil
  }

  private static let source: String = """
    import http.client, json, signal, sys, time

    MOST = 8 << 20

    class Expired(Exception):
        pass

    def expire(*_: object) -> None:
        raise Expired("no response in time")

    def fetch(request: dict) -> dict:
        code = 11
        connection = http.client.HTTPConnection(request["host"], request["port"])
        try:
            signal.setitimer(signal.ITIMER_REAL, request["ms"] / 1000)
            try:
                connection.connect()
                code = 13
                body = None if request["body"] is None else request["body"].encode()
                headers = {name: text.encode() for name, text in request["headers"].items()}
                connection.request(request["method"], request["path"], body, headers)
                response = connection.getresponse()
                has_length = bool(response.chunked) or response.length is not None
                data = response.read(MOST + 1)
            finally:
                signal.setitimer(signal.ITIMER_REAL, 0)
            if len(data) > MOST or response.length:
                raise ValueError("the body is cut short, or longer than 8 MiB")
            return {"status": response.status, "body": data.decode(errors="replace"), "has_length": has_length,
                    "is_injected": "Orrery-Fault" in response.headers}
        except (OSError, ValueError, Expired, http.client.HTTPException) as error:
            return {"type": "error", "code": code, "text": str(error) or type(error).__name__}
        finally:
            connection.close()

    signal.signal(signal.SIGALRM, expire)
    for line in sys.stdin.buffer:
        asked = json.loads(line)["body"]
        if asked["type"] == "sleep":
            time.sleep(asked["ms"] / 1000)
        answer = fetch(asked) if asked["type"] == "http" else {}
        print(json.dumps({"body": dict(answer, in_reply_to=asked["msg_id"])}), flush=True)
    """
}
