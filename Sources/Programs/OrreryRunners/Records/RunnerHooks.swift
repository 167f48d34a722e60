package import OrreryCapture

/// The files that Ruby, Node.js and Bash load when a test node starts them, whatever script or wrapper does that.
///
/// Each writes `TestRecord`s beside the log, after its runner's name and its process. Python's hook is part of
/// `OrreryRuntimeHooks`, which that interpreter loads anyway.
enum RunnerHooks {
  /// The variable that is set while a runner runs, so that one that a test starts is left alone.
  static let nested: String = "ORRERY_IN_SUITE"
  /// What Bats prints before the number of a test that it starts again.
  static let retryOfBats: String = "orrery: another attempt of test "
  static let channel: String = "/orrery/out/assertions.jsonl"

  /// The names of the scripts that start Mocha.
  static let scriptsOfMocha: [String] = ["mocha", "_mocha", "mocha.js"]

  static let node: String = #"""
    // Makes Mocha load the listener, unless its command does.
    process.execArgv = process.execArgv.filter((word) => !word.endsWith(__filename));
    if (!process.env.\#(nested) && !process.argv.some((word) => word.endsWith("\#(Listener.mocha.path)"))) {
      const { openSync, writeSync } = require("fs");
      const [file, unsent] = [openSync("\#(channel)", "a"), []];
      globalThis[Symbol.for("orrery")] = (line) => {
        unsent.push(`\x1eMocha\t${process.pid}\t${line}`);
        try {
          for (; unsent.length; unsent.shift()) writeSync(file, unsent[0]);
        } catch (error) {
          // A test has mocked the file system, so the records wait for the next one.
        }
      };
      process.argv.splice(2, 0, "--require=\#(SuitePlan.folder)/listener.cjs");
    }

    """#

  static let ruby: String = #"""
    # Makes RSpec load the listener, unless its command does, and follows the reporters of Minitest.
    open = lambda do |runner|
      file = File.open("\#(channel)", "ab")
      head = "\x1e#{runner}\t#{Process.pid}\t"
      ->(line) { file.syswrite(head.b + line.b + "\n") unless file.closed? }
    end

    rspec = Module.new do
      define_method(:configure) do |config|
        super(config).tap do
          next if defined?($orrery_listens) || ENV["\#(nested)"]
          $orrery_hook = open.call("RSpec")
          load "\#(SuitePlan.folder)/listener.rb"
        end
      end
    end

    main = send = nil
    attempts, classes = {}, {}
    laps = File.exist?(path = "\#(SuitePlan.folder)/laps") ? File.read(path).to_i : 1
    say = ->(*fields) { send.call(fields.map { |field| field.to_s.b[0, 8000].tr("\t\n", "  ") }.join("\t")) }
    minitest = Module.new do
      define_method(:start) do
        unless main || ENV["\#(nested)"]
          main, send, ENV["\#(nested)"] = self, open.call("Minitest"), "1"
          say.call("started", 0, "\#(TestRecord.overlapping)")
        end
        super()
      end

      define_method(:prerecord) do |klass, name|
        super(klass, name)
        next unless equal?(main)
        place = klass.is_a?(Class) && klass.method_defined?(name) ? klass.instance_method(name).source_location : nil
        attempts["#{klass.name}##{name}"], classes["#{klass.name}##{name}"] = [], klass
        say.call("began", 1, "", "#{klass.name}##{name}", place && "#{File.expand_path(place[0])}:#{place[1]}")
      end

      define_method(:record) do |result|
        next super(result) unless equal?(main)
        name = "#{result.respond_to?(:klass) ? result.klass : result.class.name}##{result.name}"
        klass = classes.delete(name)
        (laps - 1).times do
          break unless klass.is_a?(Class) && result.passed?
          say.call("lap", 1, "", name)
          result = klass.new(result.name).run
        end
        super(result)
        has_stumbled = (attempts.delete(name) || []).any? { |test| test.failure && !test.skipped? }
        say.call("retried", 1, "", name) if has_stumbled && result.passed?
        failure = result.failure
        lines = failure ? failure.message.to_s.scrub.lines.map(&:strip) : []
        words = lines.take_while { |line| !line.empty? && !line.include?(":in ") }.first(4).join(" ")
        place = failure && (result.error? ? lines.find { |line| line.include?(":in ") } : failure.location)
        kind = failure && (failure.is_a?(Minitest::UnexpectedError) ? failure.error : failure).class
        word = result.skipped? ? "skipped" : failure ? "failed" : "passed"
        say.call(word, 1, "", name, place, words, kind, (result.time.to_f * 1e6).round)
      end

      define_method(:report) do
        say.call("ended", 0) if equal?(main)
        super()
      end
    end

    # A plugin that retries a test makes an instance for each attempt, and reports only the last.
    instances = Module.new do
      define_method(:initialize) do |*arguments, &block|
        super(*arguments, &block)
        attempts.fetch("#{self.class.name}##{arguments[0]}", []) << self unless attempts.empty?
      end
      ruby2_keywords(:initialize) if respond_to?(:ruby2_keywords, true)
    end

    patches = { "RSpec::Core::ConfigurationOptions" => rspec, "Minitest::CompositeReporter" => minitest }
    name_of = Module.instance_method(:name)
    TracePoint.new(:end) do |point|
      name = name_of.bind(point.self).call
      point.self.prepend(patches.delete(name)) if patches.key?(name)
      point.self.include(instances) if name == "Minitest::Test"
    end.enable

    """#

  /// Bats starts a script for each attempt, with the file, the test's name, its two numbers and that of the attempt.
  fileprivate static let bash: String = #"""
    if (($# > 5)) && [[ -f ${*: -5:1} && ${*: -1} == 2 ]]; then echo "# \#(retryOfBats)${*: -3:1}"; fi
    exec "$BASH" -- "$@"

    """#
}

extension RunnerSupport {
  /// The support for all runners that Orrery knows.
  package static let all: RunnerSupport = RunnerSupport(
    reader: LiveOutput(),
    files: [
      ("hook.cjs", RunnerHooks.node), ("hook.rb", RunnerHooks.ruby), ("hook.sh", RunnerHooks.bash),
      ("listener.cjs", Listener.mocha.text), ("listener.rb", Listener.rspec.text),
    ],
    hooks: [
      Hook(
        SuitePlan.folder + "/hook.cjs", after: "--require=", for: ["node", "nodejs"],
        running: RunnerHooks.scriptsOfMocha),
      Hook(SuitePlan.folder + "/hook.rb", after: "-r", for: ["ruby"]),
      Hook(SuitePlan.folder + "/hook.sh", after: "", for: ["bash"], running: ["bats-exec-test"]),
    ])
}
