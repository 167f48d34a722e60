import Text

/// A file that a runner loads, and that prints a line whenever a test begins or ends.
///
/// Mocha and RSpec need one, since their reporters show neither a test's start nor a retry, and RSpec's show no
/// passed test apart from what tests print. It leaves the user's own reporters as they are, and follows the run's
/// `SuitePlan`. If a hook has loaded it in place of the command, its records go to the hook and not into the log.
package struct Listener: Sendable {
  /// What precedes a `TestRecord` in the log.
  static let mark: String = "[orrery] "

  /// The field after the last line's number, if the runner has left tests out because others have failed.
  static let stop: String = "stopped"

  /// Where the file must be, relative to the folder in which the command starts.
  package let path: String
  package let text: String

  /// The listeners whose paths occur in a text, such as a command.
  package static func mentioned(in text: String) -> [Listener] {
    [mocha, rspec].filter { text.has($0.path) }
  }

  /// Whether a command mentions the path of a file that Orrery has Mocha or RSpec load to report each test.
  static func isLoaded(by words: [String]) -> Bool {
    words.contains { !mentioned(in: $0).isEmpty }
  }

  /// Returns a command that loads this listener; after `--` no option can be added.
  func added(to command: [String]) -> [String] {
    command.contains("--") ? command : command + ["--require=./" + path]
  }

  /// The script that Mocha loads to print a line whenever a test begins or ends.
  ///
  /// Mocha's workers load it too, and pass their events on to the main process, which alone prints them.
  static let mocha: Listener = Listener(
    path: ".orrery/test/listener.cjs",
    text: #"""
      // Tells Orrery when each test of Mocha begins and ends.
      const file = Object.keys(require.cache).find((path) => /mocha.lib.runner\.c?js$/.test(path));
      const isWorker = /nodejs.worker\.c?js$/.test(process.argv[1]);
      const Runner = file && !isWorker && require.cache[file].exports;
      const write = process.stdout.write.bind(process.stdout);
      const clean = (field) => String(field).split("\n")[0].replace(/\t/g, " ");
      const send = globalThis[Symbol.for("orrery")] || ((line) => write("\#(mark)" + line));
      const say = (...fields) => send(fields.map(clean).join("\t") + "\n");
      const words = { test: "began", pass: "passed", fail: "failed", retry: "retried", pending: "skipped" };
      const suites = Object.keys(require.cache).find((path) => /mocha.lib.suite\.c?js$/.test(path));
      const Suite = Runner && suites && require.cache[suites].exports;
      const startWatch = Suite && globalThis[Symbol.for("orrery.watch")];
      const watch = startWatch ? startWatch(Suite.Suite || Suite) : () => {};
      let main, title, isOpen, hasErred, number = 0;
      // An application inside this process answers with a status where a server would, and a test may ignore it.
      require("diagnostics_channel").subscribe?.("http.server.response.finish", ({ response }) => {
        if (response.statusCode >= 500) hasErred = true;
      });

      function report(event, test, error) {
        const name = typeof test.fullTitle === "function" ? test.fullTitle() : test.title;
        // A test can still fail after it has passed, by calling done() again.
        if (name !== title || !(isOpen || event === "fail")) number += 1;
        [title, isOpen] = [name, event === "test" || event === "retry"];
        watch(event, test);
        if (event === "test") hasErred = false;
        const length = test.duration * 1000;
        if (event === "pass") return say(words[event], number, "", name, "", "", "", length);
        if (!error) return say(words[event], number, "", name);
        const frame = String(error.stack).split("\n").find((line) => /^\s+at /.test(line));
        const kind = error.name || "Error";
        const rest = String(error.message).split("\n").slice(1).join(" ").replace(/\s+/g, " ").slice(0, 2000);
        const text = `${kind}: ${error.message}`;
        say(words[event], number, "", name, frame || "", text, hasErred ? "ServerError" : kind, length, rest);
      }

      if (typeof Runner === "function") {
        const emit = Runner.prototype.emit;
        Runner.prototype.emit = function (event, test, error) {
          if (event === "start" && !main) {
            main = this;
            process.env.\#(RunnerHooks.nested) = "1";
            say("started", 0);
          }
          if (this === main && words[event] && test) report(event, test, error);
          const result = emit.apply(this, arguments);
          if (this === main && event === "end") {
            const hasBailed = this.failures && this.suite._bail && (this.stats || {}).tests < this.total;
            say("ended", 0, ...(hasBailed ? ["\#(stop)"] : []));
          }
          return result;
        };
      }


      """# + orderingOfMocha)

  /// The script that RSpec loads to print a line whenever an example begins or ends.
  ///
  /// Examples are numbered in the order of their definitions, which a random order of running does not change.
  ///
  /// An example without a description is named by its source text. RSpec would name it after the last matcher that it
  /// has reached, with that matcher's values, so one example would be another test in each run.
  static let rspec: Listener = Listener(
    path: ".orrery/test/listener.rb",
    text: #"""
      # Tells Orrery when each example of RSpec begins and ends.
      $orrery_listens = true
      listener = Class.new do
        def start
          ENV["\#(RunnerHooks.nested)"] = "1"
          @stumbled, @retried, @names = Array.new(3) { {}.compare_by_identity }
          @sources = {}
          @out = STDOUT.dup
          @out.sync = true
          @numbers = {}.compare_by_identity
          groups = RSpec.world.example_groups.flat_map(&:descendants)
          groups.flat_map(&:examples).each_with_index do |example, index|
            @numbers[example] = index + 1
            name_of(example) # Before any test can mock the file system.
          end
          say("started", 0)
        end

        def name_of(example)
          is_described = !example.metadata[:description].to_s.empty?
          @names[example] ||= is_described ? example.full_description : example.full_description.b + text_of(example).b
        end

        # The line that defines an example, and the next one if it only opens the block.
        def text_of(example)
          path, line = example.metadata.values_at(:absolute_file_path, :line_number)
          lines = @sources[path] ||= File.readlines(path, encoding: "UTF-8").map { |text| text.scrub.strip }
          text = lines.fetch(line - 1)
          text.end_with?(" do", "{", "|") ? "#{text} #{lines[line]}" : text
        rescue StandardError
          example.description
        end

        def example_started(event)
          $orrery_erred = false
          report("began", event.example)
        end

        # A plugin or an around hook retries an example between its start and its result.
        def attempt_started(example)
          @retried[example] = true if @stumbled && @stumbled[example]
        end

        def attempt_ended(example)
          @stumbled[example] = true if @stumbled && example.exception
        end

        def example_passed(event)
          is_retried = @retried[event.example] || event.example.metadata[:retry_attempts].to_i > 0
          report("retried", event.example) if is_retried
          report("passed", event.example)
        end

        def example_pending(event)
          report("skipped", event.example, event.example.execution_result.pending_message)
        end

        def example_failed(event)
          error = event.exception
          type = error.class.name.to_s.start_with?("RSpec::") ? "" : "#{error.class}: "
          kind = $orrery_erred ? "ServerError" : error.class
          report("failed", event.example, type + error.message.to_s.scrub[0, 500].split.join(" "), kind)
        end

        def close(_)
          has_quit = RSpec.world.wants_to_quit && RSpec.world.reporter.examples.size < RSpec.world.example_count
          say("ended", 0, *(has_quit ? ["\#(stop)"] : []))
        end

        def report(word, example, message = "", kind = "")
          number = @numbers[example] ||= @numbers.size + 1
          file = example.metadata[:rerun_file_path] || example.file_path
          place = example.location
          place = "#{example.metadata[:absolute_file_path]}:#{example.metadata[:line_number]}" if word == "began"
          seconds = example.execution_result.run_time
          say(word, number, file, name_of(example), place, message, kind, seconds && (seconds * 1e6).round)
        end

        def say(*fields)
          line = fields.map { |field| field.to_s.b[/.*/].tr("\t", " ") }.join("\t")
          $orrery_watch&.call(line) if defined?($orrery_watch)
          return $orrery_hook.call(line) if defined?($orrery_hook)
          STDOUT.flush unless STDOUT.closed?
          @out.write("\#(mark)#{line}\n")
        end
      end.new

      RSpec.configure do |config|
        config.prepend_before(:example) { |example| listener.attempt_started(example) }
        config.append_after(:example) { |example| listener.attempt_ended(example) }
        config.before(:suite) do
          listener.start
          events = %i[example_started example_passed example_pending example_failed close]
          config.reporter.register_listener(listener, *events)
        end
      end


      """# + orderingOfRSpec)
}
