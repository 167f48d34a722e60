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
    # Makes RSpec load the listener, unless its command does, and follows Minitest and test-unit.
    watch = nil # Only a simulated run sets it.
    open = lambda do |runner|
      file = File.open("\#(channel)", "ab")
      head = "\x1e#{runner}\t#{Process.pid}\t"
      ->(line) { file.syswrite(head.b + line.b + "\n") unless file.closed? }
    end

    # An application inside this process answers with a status where a server would, and a test may ignore it.
    $orrery_erred = false
    rack = Module.new do
      define_method(:initialize) do |status, *rest|
        $orrery_erred = true if status.to_i >= 500
        super(status, *rest)
      end
    end

    rspec = Module.new do
      define_method(:configure) do |config|
        super(config).tap do
          next if ENV["\#(nested)"]
          $orrery_watch ||= watch&.call
          next if defined?($orrery_listens)
          $orrery_hook = open.call("RSpec")
          load "\#(SuitePlan.folder)/listener.rb"
        end
      end
    end

    main = send = nil
    attempts, classes, seeds = {}, {}, []
    laps = File.exist?(path = "\#(SuitePlan.folder)/laps") ? File.read(path).to_i : 1
    say = lambda do |*fields|
      line = fields.map { |field| field.to_s.b[0, 8000].tr("\t\n", "  ") }.join("\t")
      ($orrery_watch ||= watch&.call)&.call(line)
      send.call(line)
    end

    place_of = lambda do |klass, name|
      place = klass.is_a?(Class) && klass.method_defined?(name) ? klass.instance_method(name).source_location : nil
      place && "#{File.expand_path(place[0])}:#{place[1]}"
    end

    path = "\#(SuitePlan.folder)/selection"
    wanted = File.exist?(path) && File.read(path, encoding: "UTF-8").split("\n").group_by { |line| line[/\t(.*)/, 1] }
    is_wanted = lambda do |full_name|
      name = full_name.dup.force_encoding("UTF-8").scrub.tr("\t\n", "  ").strip
      wanted.key?(name.size > \#(TestNames.longestName) ? name[0, \#(TestNames.longestName)] + "..." : name)
    end

    # Minitest has shuffled the methods by then, so the selected ones keep their order.
    selection = Module.new do
      define_method(:runnable_methods) { super().select { |test| !main || is_wanted.call("#{name}##{test}") } }
    end

    minitest = Module.new do
      define_method(:start) do
        unless main || ENV["\#(nested)"]
          main, send, ENV["\#(nested)"] = self, open.call("Minitest"), "1"
          seeds << Random.seed if laps > 1
          say.call("started", 0, "\#(TestRecord.overlapping)")
        end
        super()
      end

      define_method(:prerecord) do |klass, name|
        super(klass, name)
        next unless equal?(main)
        attempts["#{klass.name}##{name}"], classes["#{klass.name}##{name}"] = [], klass
        $orrery_erred = false
        say.call("began", 1, "", "#{klass.name}##{name}", place_of.call(klass, name))
      end

      define_method(:record) do |result|
        next super(result) unless equal?(main)
        name = "#{result.respond_to?(:klass) ? result.klass : result.class.name}##{result.name}"
        klass = classes.delete(name)
        (laps - 1).times do
          break unless klass.is_a?(Class) && result.passed?
          say.call("lap", 1, "", name)
          # Minitest seeds `rand` with its order, which is fixed here. A seed of the test's own stays.
          seeds[1] = srand && Random.seed if seeds.include?(Random.seed)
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
        kind &&= "ServerError" if $orrery_erred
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

    prune = lambda do |suite|
      suite.tests.select! { |test| Test::Unit::TestSuite === test ? prune.call(test) : is_wanted.call(test.name) }
      !suite.tests.empty?
    end

    # A test may have several faults, of which the gravest counts. One outside a test is that of its class.
    conclude = lambda do |name, all, seconds|
      fault = all.find { |one| Test::Unit::Failure === one || Test::Unit::Error === one }
      skip = all.find { |one| !(Test::Unit::Notification === one) }
      lines = (fault || skip) ? (fault || skip).message.to_s.scrub.lines.map(&:strip) : []
      kind = fault && (Test::Unit::Error === fault ? fault.exception.class : Test::Unit::AssertionFailedError)
      word = fault ? "failed" : skip ? "skipped" : "passed"
      place = fault && Array(fault.location).first
      say.call(word, 1, "", name, place, lines.first, kind, (seconds.to_f * 1e6).round, lines.drop(1).join(" "))
    end

    test_unit = Module.new do
      define_method(:run) do |*arguments|
        next super(*arguments) if main || ENV["\#(nested)"]
        main, send, ENV["\#(nested)"] = self, open.call("\#(TestUnit.name)"), "1"
        prune.call(@suite) if wanted && Test::Unit::TestSuite === @suite
        running, faults = nil, []
        add_listener(Test::Unit::TestCase::STARTED_OBJECT) do |test|
          running, faults = test, []
          say.call("began", 1, "", test.name, place_of.call(test.class, test.method_name))
        end
        add_listener(Test::Unit::TestResult::FAULT) do |fault|
          running ? faults << fault : fault.critical? && conclude.call(fault.test_name, [fault], 0)
        end
        add_listener(Test::Unit::TestCase::FINISHED_OBJECT) do |test|
          conclude.call(test.name, faults, test.elapsed_time)
          running = nil
        end
        say.call("started", 0)
        super(*arguments).tap do
          conclude.call(running.name, faults, 0) if running # --stop-on-failure leaves a test at once.
          say.call("ended", 0, *(running ? ["\#(Listener.stop)"] : []))
          main = ENV["\#(nested)"] = nil # Minitest may follow.
        end
      end
    end

    # A further lap is a copy of the test, whose faults the runner takes for those of the first.
    test_case = Module.new do
      define_method(:run) do |result, *rest, &block|
        next super(result, *rest, &block) unless main && block && Test::Unit::TestResult === result
        fresh, left, faults = dup, laps - 1, result.faults.size
        super(result, *rest) do |event, value|
          while left > 0 && event == Test::Unit::TestCase::FINISHED && result.faults.size == faults
            left -= 1
            say.call("lap", 1, "", name)
            own = Test::Unit::TestResult.new
            fresh.dup.method(:run).super_method.call(own, *rest) {}
            own.failures.each { |fault| result.add_failure(fault) }
            own.errors.each { |fault| result.add_error(fault) }
          end
          block.call(event, value)
        end
      end
      ruby2_keywords(:run) if respond_to?(:ruby2_keywords, true)
    end

    patches = {
      "RSpec::Core::ConfigurationOptions" => rspec, "Minitest::CompositeReporter" => minitest,
      "Test::Unit::UI::TestRunnerMediator" => test_unit, "Rack::MockResponse" => rack,
    }
    name_of = Module.instance_method(:name)
    TracePoint.new(:end) do |point|
      name = name_of.bind(point.self).call
      point.self.prepend(patches.delete(name)) if patches.key?(name)
      point.self.prepend(test_case) if name == "Test::Unit::TestCase" && laps > 1
      point.self.include(instances) if name == "Minitest::Test"
      point.self.singleton_class.prepend(selection) if name == "Minitest::Test" && wanted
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
      ("hook.cjs", RunnerHooks.node + LineHooks.mocha), ("lines.cjs", LineHooks.nodeTest),
      ("hook.rb", RunnerHooks.ruby + LineHooks.ruby), ("hook.sh", RunnerHooks.bash),
      ("listener.cjs", Listener.mocha.text), ("listener.rb", Listener.rspec.text),
    ],
    hooks: [
      Hook(
        SuitePlan.folder + "/hook.cjs", after: "--require=", for: ["node", "nodejs"],
        running: RunnerHooks.scriptsOfMocha),
      Hook(
        SuitePlan.folder + "/lines.cjs", after: "--require=", for: ["node", "nodejs"],
        under: "--test"),
      Hook(SuitePlan.folder + "/hook.rb", after: "-r", for: ["ruby"]),
      Hook(SuitePlan.folder + "/hook.sh", after: "", for: ["bash"], running: ["bats-exec-test"]),
    ])
}
