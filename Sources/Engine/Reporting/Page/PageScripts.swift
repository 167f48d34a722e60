import OrreryPageScripts

/// The `<script>` elements of the HTML pages, whose JavaScript files are in the module `OrreryPageScripts`.
///
/// The scripts put a run's texts into the document only as text nodes and attribute values, never as markup.
enum PageScripts {
  /// The script that draws the space-time diagram and the nodes' state in each element of the class `lab`.
  ///
  /// It reads the `PageData` in that element. The enclosing block keeps its declarations out of the global scope.
  static let explorer: String =
    "<script>\"use strict\";{\n\(String(cString: orrery_explorer_script()))}</script>\n"

  /// The script that draws the `TimelineSection` in which it stands.
  ///
  /// It creates elements only for the visible log rows and draws the lanes on a canvas, so long runs stay fast.
  static let timeline: String = {
    let file: String = String(cString: orrery_timeline_script())
    assert(file.last == "\n", "the page omits the file's final line break")
    return "<script>\(file.dropLast())</script>"
  }()
}
