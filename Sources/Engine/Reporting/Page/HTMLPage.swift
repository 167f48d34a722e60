import Terminal

/// A page that needs no other file and no network, and in which whatever others say is text, never markup.
struct HTMLPage {
  /// The document.
  let text: String

  /// Makes a page; `facts` stand below the headline, `main` and `scripts` are HTML.
  init(
    title: String, headline: String, holds: Bool, facts: [String], main: [String],
    scripts: String = ""
  ) {
    text = """
      <!doctype html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <meta http-equiv="Content-Security-Policy" \
      content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
      <title>\(Self.shown(title))</title>
      <style>\(Self.style)\(scripts.isEmpty ? "" : Self.explorerStyle)</style>
      </head>
      <body>
      <header>
      <h1 class="\(holds ? "holds" : "fails")">\(Self.escaped(headline))</h1>
      \(facts.map { "<p>\($0)</p>" }.joined(separator: "\n"))
      </header>
      <main>
      \(main.joined(separator: "\n"))
      </main>
      \(scripts)</body>
      </html>

      """
  }

  /// A part of the page; nothing if it has no content.
  static func section(_ title: String, content: String) -> String {
    content.isEmpty ? "" : "<section>\n<h2>\(escaped(title))</h2>\n\(content)\n</section>"
  }

  /// A table of texts, each row with what it is by its class.
  static func table(_ rows: [(kind: String, cells: [String])], headings: [String] = []) -> String {
    guard !rows.isEmpty else { return "" }
    let lines = rows.map { row in
      let cells = row.cells.map { "<td>\(shown($0))</td>" }.joined()
      return "<tr class=\"\(row.kind)\">\(cells)</tr>"
    }
    let head = headings.map { "<th>\(escaped($0))</th>" }.joined()
    let all = (head.isEmpty ? [] : ["<tr>\(head)</tr>"]) + lines
    return "<div class=\"wide\"><table>\n\(all.joined(separator: "\n"))\n</table></div>"
  }

  /// Paragraphs of text.
  static func paragraphs(_ texts: [String]) -> String {
    texts.map { "<p>\(shown($0))</p>" }.joined(separator: "\n")
  }

  /// Lines as a terminal shows them.
  static func lines(_ lines: [StyledLine]) -> String {
    let texts = lines.map { line in
      let text = escaped(line.text)
      return line.style == nil ? text : "<b>\(text)</b>"
    }
    return "<pre>\(texts.joined(separator: "\n"))</pre>"
  }

  /// A command to be copied.
  static func command(_ text: String) -> String {
    "<code>\(escaped(PluginReference(in: text)?.command ?? text))</code>"
  }

  /// A text that may name a scenario.
  static func shown(_ text: String) -> String { escaped(PluginReference(in: text)?.rest ?? text) }

  /// By scalars: a character may consist of markup and a combining or prepended mark.
  static func escaped(_ text: String) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      case "\n", "\t": result.unicodeScalars.append(scalar)
      // XML, and so SVG and JUnit, has no way to write these.
      case "\0"..<" ", "\u{FFFE}", "\u{FFFF}": result += "\u{FFFD}"
      case _ where scalar.isControl: result += scalar.escape
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
