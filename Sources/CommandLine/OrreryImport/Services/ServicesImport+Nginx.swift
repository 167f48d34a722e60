import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform
import Scenarios
import Terminal
import Text

/// Runs the installed nginx in place of the missing image of a project's gateway.
extension ServicesImport {
  /// Debian's welcome page, which would take port 80 from the project's own configuration.
  private static let defaultSite: String = "/etc/nginx/sites-enabled/default"

  /// The image's own site, and the script that adds its user.
  private static let imageSite: (path: String, text: String) = (
    "/etc/nginx/conf.d/default.conf",
    "server { listen 80; server_name localhost; "
      + "location / { root /usr/share/nginx/html; index index.html index.htm; } }"
  )
  private static let addingUser: [String] = [
    "grep -q ^nginx: /etc/passwd || echo nginx:x:1101:1101::/:/bin/false >>/etc/passwd",
    "grep -q ^nginx: /etc/group || echo nginx:x:1101: >>/etc/group", #"exec "$@""#,
  ]

  /// The keys of the service's role; nil if it is no plain nginx, or this machine has none.
  mutating func nginxKeys(for service: ComposeService) -> JSON5Value? {
    let paths: [String] = [MachinePath.path(ofProgram: "nginx"), "/usr/sbin/nginx"].compactMap(
      \.self)
    var files: JSON5Value = service.keys[["files"]] ?? .object(of: [])
    let command: [String] = service.keys[["command"]]?.scalars ?? ["nginx", "-g", "daemon off;"]
    // The image's entrypoint makes the configuration from templates.
    guard ComposeService.product(of: service.image) == "nginx", service.keys[["entrypoint"]] == nil,
      !files.children.contains(where: { $0.step.hasPrefix("/etc/nginx/templates") }),
      command.first?.fileName.hasPrefix("nginx") == true,
      let path = paths.first(where: MachinePath.isProgram)
    else { return nil }
    // nginx writes its version to stderr.
    let said: [UInt8]? = try? MachineTool.output(of: ["/bin/sh", "-c", "\"$0\" -v 2>&1", path])
    let version: Substring? = String(decoding: said ?? [], as: UTF8.self)
      .firstMatch(of: /\d+(?:\.\d+)+/)?.output
    noteSubstitute("nginx \(version ?? "of unknown version")", for: service)
    if UserPath.isFile(Self.defaultSite),
      !files.children.contains(where: { Self.defaultSite.hasPrefix($0.step) })
    {
      files = files.setting(Self.defaultSite, to: .object(of: [("content", .text(""))]))
    }
    if !files.children.contains(where: { Self.imageSite.path.isPath(within: $0.step) }) {
      files = files.setting(
        Self.imageSite.path, to: .object(of: [("content", .text(Self.imageSite.text))]))
    }
    let published: Substring? = service.keys[["publish"]]?.scalars.first?.split(separator: ":").last
    let own: [(key: String, value: JSON5Value)] = [
      (
        "command",
        .list(
          InstalledServer.shell(Self.addingUser, with: [path] + command.dropFirst()).map(
            JSON5Value.text))
      ), ("user", .text("root")),
      ("ready", .object(of: [("port", .integer(published.flatMap { Int($0) } ?? 80))])),
      ("preemption", .flag(false)), ("files", files),
    ]
    return JSON5Value.object(of: own).filled(with: Self.standInKeys(of: service.keys))
  }
}
