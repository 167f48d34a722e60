import OrreryBase
import OrreryLinux
import OrreryPlatform
import Scenarios
import Terminal
import Text

/// The Kafka that is installed on this machine, and the commands that run its broker and its tools on a node.
struct KafkaDistribution {
  /// The first release that has run under Orrery.
  private static let oldest: [Int] = [3, 8]
  /// Confluent numbers its releases four ahead of Apache's: its 7.8 is Kafka 3.8.
  private static let confluentLead: Int = 4
  /// Where Apache's archive, Homebrew and Confluent put the JAR files, relative to the scripts.
  private static let libraryFolders: [String] = [
    "../libs", "../libexec/libs", "../share/java/kafka",
  ]
  /// Any ID will do, if all servers of a cluster have the same; this one is `orrery-test-1234` in Base64.
  private static let clusterID: String = "b3JyZXJ5LXRlc3QtMTIzNA"
  /// A node that uses over half of its memory gets no snapshot, and a JVM needs about as much again as its heap.
  private static let (heapMebibytes, memoryMebibytes): (Int, Int) = (512, 2_048)
  /// In a run of seconds, the optimising compiler, a parallel collector and the verifier cost more than they give.
  private static let lightOptions: [String] = [
    "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
    "-XX:CompileThresholdScaling=5", "-XX:-UsePerfData", "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
  ]

  /// Shell code that puts the tools into `/node/tools`, under the names and paths that the images have for them.
  ///
  /// A link would not do, since each script finds the distribution by its own path. Confluent's `cub kafka-ready` has
  /// nothing to wait for here.
  private static let toolScript: [String] = [
    "mkdir tools",
    #"for tool in "$KAFKA_SCRIPTS"/kafka-*; do name=${tool##*/}; for end in '' .sh; do "#
      + #"printf '#!/bin/sh\nexec "%s" "$@"\n' "$tool" >"tools/${name%.sh}$end"; done; done"#,
    #"printf '#!/bin/sh\ntest "$1" = kafka-ready\n' >tools/cub"#, "chmod +x tools/*",
    "for home in /opt/kafka /opt/bitnami/kafka; do "
      + "test -e $home/bin || { mkdir -p $home; ln -s /node/tools $home/bin; }; done",
  ]
  private static let toolPath: String = #"export PATH="/node/tools:$PATH""#

  /// The folder of its scripts.
  private let folder: String
  /// What the names of its scripts end in: `.sh`, or nothing in Confluent's and Homebrew's packages.
  private let ending: String
  private let libraries: [String]
  /// The version in the name of its client library; nil if that is not where it usually is.
  private let version: String?

  /// Finds it in `$KAFKA_HOME` or by its scripts on `PATH`, or fails with advice on installing it.
  ///
  /// `image` names the container image that it is to replace, if any.
  init(standingFor image: String?, for caller: ImportCaller) throws(CommandFailure) {
    let home: String? = UserEnvironment.value(of: "KAFKA_HOME").flatMap { $0.isEmpty ? nil : $0 }
    let scripts: [String] = ["kafka-server-start.sh", "kafka-server-start"].compactMap { name in
      MachinePath.path(ofProgram: home.map { "\($0)/bin/\(name)" } ?? name)
    }
    let advice: String =
      "unpack a binary release from https://kafka.apache.org/downloads, and set KAFKA_HOME to its folder"
      + (image.map { "; or run docker pull \($0)" } ?? "")
    guard let script = scripts.first.map(MachineLinks.resolved) else {
      throw caller.failure(
        (home.map { "KAFKA_HOME is \($0), which has no bin/kafka-server-start.sh" }
          ?? "KAFKA_HOME is not set, and there is no kafka-server-start.sh on PATH")
          + (image.map { ", and there is no image \($0)" } ?? ""), advice)
    }
    (folder, ending) = (
      String(script.folderPrefix.dropLast()), script.hasSuffix(".sh") ? ".sh" : ""
    )
    libraries = Self.libraryFolders.flatMap {
      (try? FileManager.default.contentsOfDirectory(atPath: script.folderPrefix + $0)) ?? []
    }
    version =
      libraries.sorted().lazy.compactMap {
        $0.wholeMatch(of: /kafka-clients-(\d+\.\d+.*)\.jar/).map { String($0.1) }
      }.first
    if isTooOld {
      throw caller.failure("\(folder) has \(title), and Orrery needs 3.8 or later", advice)
    }
    let java: String =
      UserEnvironment.value(of: "JAVA_HOME").flatMap {
        $0.isEmpty ? nil : $0 + "/bin/java"
      } ?? "java"
    guard MachinePath.path(ofProgram: java) != nil else {
      throw caller.failure(
        "\(title) needs Java, and there is no program \(java)",
        "run apt install default-jre-headless, or set JAVA_HOME")
    }
  }

  /// Its name and version for messages, such as `Kafka 3.8.0`.
  var title: String { "Kafka \(version ?? "of unknown version")" }

  private var isTooOld: Bool {
    guard let match = version?.firstMatch(of: /(\d+)\.(\d+).*?(-ccs|-ce)?$/),
      let major = Int(match.1),
      let minor = Int(match.2)
    else { return false }
    return [major - (match.3 == nil ? 0 : Self.confluentLead), minor]
      .lexicographicallyPrecedes(Self.oldest)
  }

  /// The keys of a broker's role; `creation` is a command that creates its topics once it is up, or empty.
  func keys(of broker: KafkaBroker, creatingTopicsBy creation: [String] = []) -> JSON5Value {
    let setup: [String] =
      [
        #"printf %s "$1" >logging.properties; shift; printf '%s\n' "$@" >server.properties"#,
        #""$KAFKA_SCRIPTS/kafka-storage\#(ending)" format -t \#(Self.clusterID) -c server.properties"#,
      ] + (creation.isEmpty ? [] : Self.toolScript)
    // The tools keep their own logging, since a script may read what they print.
    let command: [String] = [
      "/usr/bin/env", "KAFKA_LOG4J_OPTS=-D\(logging.option)=file:/node/logging.properties",
      "\(folder)/kafka-server-start\(ending)", "/node/server.properties",
    ]
    let once: [String] = InstalledServer.shell(
      [
        "! test -e /node/topics-created || exit 0", Self.toolPath, #""$@""#,
        ": >/node/topics-created",
      ],
      with: creation)
    let ready: JSON5Value = .object(
      of: [("log", .text("Kafka Server started"))]
        + (creation.isEmpty ? [] : [("command", Self.list(once))]))
    return .object(
      of: [
        (
          "setup", Self.list(InstalledServer.shell(setup, with: [logging.text] + broker.properties))
        ),
        ("command", Self.list(command)), ("ready", ready),
      ] + commonKeys(with: []))
  }

  /// The keys of a job that runs a command with Kafka's tools on its `PATH`.
  func keys(ofJob command: [String], with variables: [ServicesImport.Variable]) -> JSON5Value {
    .object(
      of: [
        ("setup", Self.list(InstalledServer.shell(Self.toolScript, with: []))),
        (
          "command",
          Self.list(InstalledServer.shell([Self.toolPath, #"exec "$@""#], with: command))
        ),
        ("ready", .object(of: [("exit", .flag(true))])),
      ] + commonKeys(with: variables))
  }

  private func commonKeys(with variables: [ServicesImport.Variable]) -> [(String, JSON5Value)] {
    let own: [ServicesImport.Variable] = [
      ("KAFKA_SCRIPTS", folder), ("KAFKA_HEAP_OPTS", "-Xms32m -Xmx\(Self.heapMebibytes)m"),
      ("KAFKA_JVM_PERFORMANCE_OPTS", Self.lightOptions.joined(separator: " ")),
      // Only a value keeps the scripts from starting the JMX agent, and from a GC log.
      ("KAFKA_JMX_OPTS", "-Djava.awt.headless=true"), ("EXTRA_ARGS", "-name kafka"),
      // Otherwise they start `grep` for each JAR file.
      ("INCLUDE_TEST_JARS", "true"), ("LOG_DIR", "/tmp"),
    ]
    let environment: JSON5Value = .object(of: own.map { ($0.name, .text($0.text)) })
    return [
      ("inherit", Self.list(["LD_LIBRARY_PATH", "JAVA_HOME"])), ("preemption", .flag(false)),
      ("memory_mib", .integer(Self.memoryMebibytes)),
      ("env", environment.filled(with: variables.map { ($0.name, .text($0.text)) })),
    ]
  }

  /// A configuration that logs to stdout alone, without times and without the dump of all settings.
  ///
  /// Kafka 4 has Log4j 2, and earlier releases have version 1.
  private var logging: (option: String, text: String) {
    let hasVersion2: Bool = libraries.contains { $0.hasPrefix("log4j-core") }
    let lines: [String] =
      hasVersion2
      ? [
        "appender.out.type=Console", "appender.out.name=out",
        "appender.out.layout.type=PatternLayout", "appender.out.layout.pattern=%p %m%n",
        "rootLogger.level=INFO", "rootLogger.appenderRef.out.ref=out",
        "logger.settings.name=org.apache.kafka.common.config.AbstractConfig",
        "logger.settings.level=WARN",
      ]
      : [
        "log4j.appender.out=org.apache.log4j.ConsoleAppender",
        "log4j.appender.out.layout=org.apache.log4j.PatternLayout",
        "log4j.appender.out.layout.ConversionPattern=%p %m%n", "log4j.rootLogger=INFO, out",
        "log4j.logger.kafka.server.KafkaConfig=WARN",
      ]
    return (
      hasVersion2 ? "log4j2.configurationFile" : "log4j.configuration",
      lines.joined(separator: "\n") + "\n"
    )
  }

  private static func list(_ words: [String]) -> JSON5Value { .list(words.map(JSON5Value.text)) }
}
