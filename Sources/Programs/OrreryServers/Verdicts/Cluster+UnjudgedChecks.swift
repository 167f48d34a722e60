import ProtocolKit
import Supervisor

extension Cluster {
  /// Leaves the run undecided if a node has test commands that did not run, or assertions that went elsewhere.
  func doubtUnjudgedChecks() {
    for node in nodes {
      let files: AntithesisFiles = node.host.antithesisFiles
      if files.hasNativeLibrary {
        verdicts.doubtAssertions(
          because:
            "\(node.id) has \(AntithesisFiles.nativeLibrary), which swallows its assertions; remove that file"
        )
      }
      if let name = files.unreadOutput {
        verdicts.doubtAssertions(
          because:
            "\(node.id) wrote assertions to a file \(name) of its own; append them to the existing "
            + "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl")
      }
      if files.hasTestCommands, !options.mentionsTemplates {
        verdicts.doubtAssertions(
          because: "the test templates of \(node.id) did not run; set clients.templates to true, "
            + "or to false to leave them out")
      }
    }
  }
}
