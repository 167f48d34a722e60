import Supervisor
import Text

/// The keys `disk` and `files` of a role.
extension StrictValue {
  private static let folderHint: String = #"name a server's own folder, as in "/var/lib/mysql""#

  func addFolders(to layout: inout NodeLayout) throws(ScenarioError) {
    _ = try list { (value) throws(ScenarioError) in try value.addFolder(value.text(), to: &layout) }
  }

  func addFolder(_ written: String, to layout: inout NodeLayout) throws(ScenarioError) {
    let path: String = try folder(at: written, in: layout)
    if layout.image == nil, let objection = layout.objection(toDisk: path) {
      throw failure("\(written) \(objection)", hint: Self.folderHint)
    }
    layout.disk.append(path)
  }

  /// The links of an image are known only when it runs.
  func folder(at written: String, in layout: NodeLayout) throws(ScenarioError) -> String {
    guard written.hasPrefix("/"), !written.climbs else {
      let what: String = label.contains("disk") ? "a folder of the disk" : "a mount"
      throw failure("\(what) needs an absolute path without \"..\"", hint: Self.folderHint)
    }
    return layout.image == nil ? NodeLayout.spelling(of: written) : written
  }

  /// Returns the paths of a list; an object, which has them under their places, goes into the layout.
  func files(placingIn layout: inout NodeLayout) throws(ScenarioError) -> [String] {
    guard case .object = value.kind else {
      return try list { (value) throws(ScenarioError) in try value.source() }
    }
    try object { (section) throws(ScenarioError) in
      for written in section.keys {
        try section.required(written).place(at: written, in: &layout)
      }
    }
    return []
  }

  private func place(at written: String, in layout: inout NodeLayout) throws(ScenarioError) {
    let content: String? = try inlineContent()
    let (source, hint) = (
      try content != nil ? "" : layout.image == nil ? source() : text(),
      #"write the node's path first, as in { "/etc/x.conf": "x.conf" }"#
    )
    guard !written.isEmpty, !written.climbs, !written.utf8.contains(0) else {
      throw failure("the place of a file must be a path without \"..\"", hint: hint)
    }
    guard layout.image == nil else {
      guard written.hasPrefix("/") else {
        throw failure("a place in an image must be an absolute path")
      }
      return layout.placements.append(
        NodeLayout.Placement(path: written, source: source, content: content))
    }
    let path: String = NodeLayout.spelling(
      of: written.hasPrefix("/") ? written : "\(NodePaths.directory)/\(written)")
    if let objection = layout.objection(toPlacing: path) {
      throw failure("\(written) \(objection)", hint: "choose another place")
    }
    layout.placements.append(NodeLayout.Placement(path: path, source: source, content: content))
  }

  /// Nil unless it is `{ content: "…" }`.
  private func inlineContent() throws(ScenarioError) -> String? {
    guard case .object = value.kind else { return nil }
    return try object { (section) throws(ScenarioError) in
      try section.required("content", example: #""debug=1""#).text(mayBeEmpty: true)
    }
  }

  private func source() throws(ScenarioError) -> String {
    let path: String = try text()
    guard path.hasPrefix("/") || path.climbs else { return path }
    throw failure("a file must lie in the scenario's folder", hint: "use a relative path")
  }
}

extension String {
  fileprivate var climbs: Bool { split(separator: "/").contains("..") }
}
