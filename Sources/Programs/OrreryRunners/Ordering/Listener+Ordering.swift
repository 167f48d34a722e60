/// The parts of the listeners that order and select tests as the files of a `SuitePlan` say.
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
      suite.suites.forEach(arrange);
    }

    if (file && (order || wanted) && typeof require.cache[file].exports === "function") {
      const prototype = require.cache[file].exports.prototype;
      const emit = prototype.emit;
      let outermost;
      prototype.emit = function (event) {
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
