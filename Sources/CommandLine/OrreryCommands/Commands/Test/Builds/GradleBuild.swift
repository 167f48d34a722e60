import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Terminal

/// `gradle test`, which compiles and resolves natively, so that a run finds all but its test tasks up to date.
enum GradleBuild {
  /// One script serves the build and the runs, so Gradle compiles it only in the build.
  ///
  /// There a test task only fetches its class path and its agents. In a run it ignores earlier results, and logs
  /// the start of each test, by which one that hangs is named.
  private static let script: String = """
    def onlyBuilds = startParameter.projectProperties.containsKey('orreryOnlyBuilds')
    projectsEvaluated { build ->
      build.rootProject.allprojects { project ->
        project.tasks.withType(Test) { task ->
          task.onlyIf {
            if (onlyBuilds) { task.classpath.files; task.allJvmArgs }
            !onlyBuilds
          }
          task.outputs.upToDateWhen { false }
          task.outputs.cacheIf { false }
          task.testLogging.events = ['started', 'passed', 'skipped', 'failed'] + task.testLogging.events
        }
      }
    }

    """
  /// A daemon would outlive the command, and a cached configuration would keep the script's answer for the build.
  private static let common: [String] = [
    "--no-daemon", "--console=plain", "-Dorg.gradle.configuration-cache=false",
    "-Dorg.gradle.vfs.watch=false",
  ]
  /// Java takes a node's own folder for the user's home, where Gradle would not find its caches.
  private static let withCaches: [String] = [
    "sh", "-c", #"GRADLE_USER_HOME=${GRADLE_USER_HOME:-$HOME/.gradle} exec "$@""#, "sh",
  ]

  static func command(
    for words: [String], with environment: EnvironmentChange, in context: CommandContext
  ) throws(CommandFailure) -> [String] {
    let folder: BuildFolder = try BuildFolder(of: words, named: "gradle")
    defer { FileTree.remove(folder.scratch) }
    try OutputFile.write(script, to: folder.draft + "/init.gradle")
    try folder.publish()
    let options: [String] =
      common.filter { option in
        !option.hasPrefix("--console") || !words.contains { $0.hasPrefix("--console") }
      }
    let seen: String = folder.path + "/init.gradle"
    NativeBuild.announce("building the tests with Gradle", in: context)
    let once: [String] = words.filter { !["-t", "--continuous", "--daemon"].contains($0) }
    try NativeBuild.run(
      withCaches + once + options + [
        "--init-script", StateFolder.path(seenAs: seen), "-PorreryOnlyBuilds",
      ], with: environment
    ) {
      $0.hasPrefix("> Task ") && !$0.hasSuffix(" FAILED")
    }
    // Without `--continue`, a failure in one project would keep the tests of the next from running.
    let ofRuns: [String] = ["--offline", "--continue"].filter { !words.contains($0) }
    return withCaches + GradleCommand.keepingBuild(in: words) + options + ["--init-script", seen]
      + ofRuns
  }
}
