/// The script that draws the diagram and the state of each `.lab` of a page, from the `PageData` in it.
///
/// Texts of a run reach the document only as text nodes and attribute values.
enum ExplorerScript {
  /// The element; the block keeps its names out of the window.
  static let element: String =
    "<script>\"use strict\";{\n\([model, diagram, state, controls].joined(separator: "\n"))\n}</script>\n"
}
