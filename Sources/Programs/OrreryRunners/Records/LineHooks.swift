import OrreryCapture

/// The parts of the hooks for Ruby and Node.js that write `LineNote`s, by which a stall gets a line of the user's.
///
/// They run in every simulated run, so that reruns stay comparable, and never in the control run.
enum LineHooks {
  /// The most timers of one test that are noted, and the most firings of each; a note costs a stop.
  private static let mostTimers: Int = 100
  /// How many frames are searched for one of the user's.
  private static let mostFrames: Int = 16

  /// The part for Ruby, which follows `RunnerHooks.ruby` and starts with a runner.
  ///
  /// `watch` returns a lambda that takes each `TestRecord`.
  ///
  /// Unlike other writes, `write_nonblock` keeps the interpreter's lock. Without it a new thread would count as
  /// asleep before its block has begun, and tests wait for that status.
  static let ruby: String = #"""
    watch = lambda do
      write = File.open("\#(RunnerHooks.channel)", "ab").method(:write_nonblock)
      describe, current, list = Thread.instance_method(:inspect), Thread.method(:current), Thread.method(:list)
      block_of = ->(thread) { describe.bind(thread).call.b[/[ @](\S.*:\d+) \w+>\z/, 1] }
      foreign = %r{/gems/[^/]+-\h|/(lib|lib64|share)/ruby/|\A/orrery/out/|\A[<(]}
      tell = lambda do |kind, place = nil|
        place = place.to_s.b
        begin
          write.call("\#(LineNote.mark)#{kind}\t#{place[%r{[^/]*:\d+\z}] unless foreign.match?(place)}")
        rescue IOError, SystemCallError
          # A test has closed the file.
        end
      end
      begun = ObjectSpace::WeakMap.new
      list.call.each { |thread| begun[thread] = thread }
      tell.call("\#(LineNote.Kind.watch)")
      TracePoint.new(:thread_begin, :thread_end) do |point|
        next tell.call("\#(LineNote.Kind.blockEnd)") if point.event == :thread_end
        thread = current.call
        begun[thread] = thread
        tell.call("\#(LineNote.Kind.block)", block_of.call(thread))
      end.enable
      lambda do |line|
        word, _, _, _, place = line.b.split("\t", 6)
        tell.call("\#(LineNote.Kind.test)", place) if word == "began"
        blocks = word == "failed" ? list.call.reject { |thread| begun.key?(thread) }.map(&block_of).uniq : []
        tell.call("\#(LineNote.Kind.unbegun)", blocks[0]) if blocks.size == 1
        tell.call("\#(LineNote.Kind.test)") if %w[passed failed skipped].include?(word)
      end
    end

    """#

  /// What the parts for Node.js share: `noteTest`, `placeIn`, and the notes of timers.
  ///
  /// Node.js assigns `_timerArgs` when it makes any timer, and reads it only to fire that. So accessors see both, while
  /// `setTimeout` stays itself and no stack gets a frame. `async_hooks` would slow every promise, and add properties to
  /// it. No regular expression is used, since that would change `RegExp.$1`.
  private static let node: String = #"""
    const { openSync, writeSync } = require("fs");
    const [notes, NativeError] = [openSync("\#(RunnerHooks.channel)", "a"), Error];
    let timers = \#(mostTimers);

    function tell(kind, findPlace) {
      try {
        writeSync(notes, `\#(LineNote.mark)${kind}\t${findPlace().split("/").pop()}`);
      } catch (error) {
        // A test has mocked the file system or the format of stack traces.
      }
    }

    function noteTest(findPlace) {
      timers = \#(mostTimers);
      tell("\#(LineNote.Kind.test)", findPlace);
    }

    function trace() {
      const limit = NativeError.stackTraceLimit;
      Reflect.set(NativeError, "stackTraceLimit", \#(mostFrames));
      const error = new NativeError();
      Reflect.set(NativeError, "stackTraceLimit", limit);
      return error;
    }

    const foreign = [
      "node:", "(internal/", " internal/", "eval at", "node_modules/", "/share/nodejs/", "/lib/nodejs/",
      "/orrery/out/", "/.orrery/",
    ];
    const isOwn = (frame) => frame.includes("/") && !foreign.some((part) => frame.includes(part));

    // The text of a stack, unlike its call sites, has gone through the user's source maps.
    function placeIn(error) {
      const frame = (error && error.stack.split("\n").find(isOwn)) || "";
      return frame.slice(0, frame.lastIndexOf(":"));
    }

    const sample = setTimeout(() => {}, 1);
    clearTimeout(sample);
    Object.defineProperty(Object.getPrototypeOf(sample), "_timerArgs", {
      configurable: true,
      set(value) {
        const origin = timers-- > 0 && trace();
        let firings = 0;
        const get = () => {
          if (firings++ < \#(mostTimers)) tell("\#(LineNote.Kind.timer)", () => placeIn(origin));
          return value;
        };
        const access = origin ? { get, set: (next) => void (value = next) } : { value, writable: true };
        Object.defineProperty(this, "_timerArgs", { ...access, enumerable: true, configurable: true });
      },
    });

    """#

  /// The part for Mocha, which follows `RunnerHooks.node`; the listener calls it once Mocha has loaded.
  static let mocha: String = #"""
    if (!process.env.\#(RunnerHooks.nested)) globalThis[Symbol.for("orrery.watch")] = (Suite) => {
    \#(node)
    // The clones for retries and laps share their test's function.
    const [origins, addTest] = [new WeakMap(), Suite.prototype.addTest];
    Suite.prototype.addTest = function (test) {
      if (test.fn) origins.set(test.fn, origins.has(test.fn) ? null : trace());
      return addTest.apply(this, arguments);
    };
    return (event, test) => noteTest(() => placeIn(event === "test" && origins.get(test.fn)));
    };

    """#

  /// The whole hook for `node --test`, which hands its options on to the process of each file.
  ///
  /// A test is an `AsyncResource` that knows its line, and runs its function in its own scope. That line has not gone
  /// through a source map, so it counts only in a file of JavaScript.
  static let nodeTest: String = #"""
    if (process.execArgv.includes("--test")) return;
    process.execArgv = process.execArgv.filter((word) => !word.endsWith(__filename));
    \#(node)
    const { prototype } = require("async_hooks").AsyncResource;
    const run = prototype.runInAsyncScope;
    Object.defineProperty(prototype, "runInAsyncScope", {
      configurable: true,
      get() {
        const { file, line } = (this.fn && this.loc) || {};
        if (typeof file !== "string") return run;
        const isPlain = [".js", ".cjs", ".mjs"].some((ending) => file.endsWith(ending)) && isOwn(file);
        noteTest(() => (isPlain && this.constructor.name === "Test" ? `${file}:${line}` : ""));
        return run;
      },
      set(value) {
        Object.defineProperty(this, "runInAsyncScope", { value, writable: true, configurable: true });
      },
    });

    """#
}
