/// The parts of the listeners that order, select and repeat tests as the files of a `SuitePlan` say.
extension Listener {
  /// The part for Mocha, which also acts in its workers.
  ///
  /// Namesakes keep their relative order, since the log tells them apart by it.
  static let orderingOfMocha: String = #"""
    function planned(name) {
      const [fs, path] = [require("fs"), "\#(SuitePlan.folder)/" + name];
      return fs.existsSync(path) ? fs.readFileSync(path, "utf8").split("\n").filter(Boolean) : undefined;
    }
    const [[order] = [], selection] = [planned("order"), planned("selection")];
    const wanted = selection && new Set(selection.map((line) => line.slice(line.indexOf("\t") + 1)));
    const laps = Number(planned("laps") || 1);
    const keepsFiles = process.argv.some((word) => /^(-S|--sort|--file)(=|$)/.test(word));

    function ordered(items, nameOf, isKept) {
      const groups = new Map();
      for (const item of items) {
        if (!groups.has(nameOf(item))) groups.set(nameOf(item), []);
        groups.get(nameOf(item)).push(item);
      }
      if (isKept) return [...groups.values()];
      if (order === "reversed") return [...groups.values()].reverse();
      const hash = (name) => require("crypto").createHash("sha256").update(`${order} ${name}`).digest("hex");
      const ranked = [...groups].map(([name, group]) => [hash(name), group]);
      return ranked.sort(([left], [right]) => (left < right ? -1 : 1)).map(([, group]) => group);
    }

    function isWanted(test) {
      const [name, longest] = [[...clean(test.fullTitle()).trim()], \#(TestNames.longestName)];
      return wanted.has(name.slice(0, longest).join("") + (name.length > longest ? "..." : ""));
    }

    function arrange(suite) {
      for (const key of order ? ["tests", "suites"] : []) {
        const files = ordered(suite[key], (item) => item.file, keepsFiles);
        suite[key] = files.flatMap((items) => ordered(items, (item) => item.fullTitle()).flat());
      }
      if (wanted) suite.tests = suite.tests.filter(isWanted);
      if (laps > 1) suite.tests = suite.tests.flatMap(withLaps);
      suite.suites.forEach(arrange);
    }

    // Each lap is a clone of its test, and reporters see only the start of the first and the end of the last.
    const lapOf = new WeakMap();
    function withLaps(test) {
      if (test.isPending()) return [test];
      const all = [test, ...Array.from({ length: laps - 1 }, () => test.clone())];
      const series = { all, last: laps - 1 };
      all.forEach((lap, index) => lapOf.set(lap, [series, index]));
      return all;
    }

    function isHidden(event, test) {
      const [series, index] = (test && lapOf.get(test)) || [];
      if (!series) return false;
      if (index > series.last) return true;
      if (["fail", "retry", "pending"].includes(event)) {
        series.last = index;
        for (const later of series.all.slice(index + 1)) later.pending = true;
      }
      if (event === "test" && index > 0) say("lap", 0, "", test.fullTitle());
      return event === "test" ? index > 0 : index < series.last;
    }

    if (file && (order || wanted || laps > 1) && typeof require.cache[file].exports === "function") {
      const prototype = require.cache[file].exports.prototype;
      const emit = prototype.emit;
      let outermost;
      prototype.emit = function (event, test) {
        if (isHidden(event, test)) return true;
        if (event === "start" && !outermost) {
          outermost = this;
          arrange(this.suite);
          this.total = this.grepTotal(this.suite);
        }
        if (event === "end" && this === outermost) outermost = undefined;
        return emit.apply(this, arguments);
      };
    }

    """#

  /// The part for RSpec, whose own random order sorts by a seeded hash.
  ///
  /// An example without a description has one name in RSpec's output and another in the records. Both begin with its
  /// group's description, so that selects it.
  static let orderingOfRSpec: String = #"""
    order, selection = %w[order selection].map do |name|
      path = "\#(SuitePlan.folder)/#{name}"
      File.read(path, encoding: "UTF-8").split("\n") if File.exist?(path)
    end

    laps = File.exist?(path = "\#(SuitePlan.folder)/laps") ? File.read(path).to_i : 1
    RSpec::Core::Example.prepend(Module.new do
      private define_method(:with_around_example_hooks) { |&block|
        group = example_group_instance
        variables = group.instance_variables
        super(&block)
        (laps - 1).times do
          break if exception || pending? || skipped?
          (group.instance_variables - variables).each { |name| group.remove_instance_variable(name) }
          group.send(:__init_memoized)
          listener.report("lap", self)
          super(&block)
        end
      }
    end) if laps > 1

    RSpec.configure do |config|
      if order && config.ordering_registry.fetch(:global).is_a?(RSpec::Core::Ordering::Identity)
        order == ["reversed"] ? config.register_ordering(:global, &:reverse) : config.seed = order[0]
      end
      next unless selection

      wanted = selection.group_by(&:itself)
      config.before(:suite) do
        RSpec.world.example_groups.flat_map(&:descendants).each do |group|
          RSpec.world.filtered_examples[group] = group.filtered_examples.select do |example|
            name = example.full_description.to_s.scrub[/.*/].tr("\t", " ").strip
            name = name[0, \#(TestNames.longestName)] + "..." if name.size > \#(TestNames.longestName)
            line = "#{example.metadata[:rerun_file_path] || example.file_path}\t#{name}"
            next wanted.key?(line) unless example.metadata[:description].to_s.empty?

            selection.any? { |other| other.start_with?(line) }
          end
        end
      end
    end

    """#
}
