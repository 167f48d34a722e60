import Determinism
import ProtocolKit

/// What clients of a coordination service do together: one of the classic recipes.
///
/// After the recipes of Apache ZooKeeper and of etcd's concurrency package.
struct RecipeWorkload: Hashable, ValidatedConfiguration {
  /// The recipes, by the names that scenarios use.
  enum Recipe: String, Hashable, Sendable, CaseIterable {
    /// One of the clients leads and acts at a resource; when it dies another is elected.
    case leaderElection = "leader-election"
    /// All clients enter each round together and leave it together.
    case barrier
    /// Clients claim and release names that only one of them may have.
    case uniqueNames = "unique-names"
    /// Some clients change a configuration, the others watch it.
    case configWatch = "config-watch"
  }

  /// The recipe.
  var recipe: Recipe
  /// How many clients there are.
  var clients = 3
  /// The shortest time between two steps of a client.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two steps of a client.
  var thinkLongest = Nanoseconds.milliseconds(20)
  /// How often an elected leader acts before it steps down of its own accord.
  var actions = 40
  /// The longest time between a leader's look at its lease and its action; the shortest is a tenth.
  var workLongest = Nanoseconds.zero
  /// How many names there are to claim.
  var names: UInt64 = 6
  /// How many of the clients change the configuration.
  var publishers = 1
  /// How long a leader waits for the storage.
  var timeout = Nanoseconds.milliseconds(200)
  /// How long, once nothing is broken, it may take beyond the life of a lease to elect a leader, or to
  /// tell every watcher of a change.
  var bound = Nanoseconds.seconds(1)
  /// Known bugs that are switched on.
  var defects: RecipeDefects = []

  /// Creates the default workload of a recipe.
  init(_ recipe: Recipe) {
    self.recipe = recipe
  }

  /// Somebody must be left to watch.
  var complaint: ConfigurationComplaint? {
    guard recipe == .configWatch, publishers >= clients else { return nil }
    return ConfigurationComplaint(
      "publishers", text: "counts some of the clients: no watcher is left")
  }

  /// What is wrong with running the recipe beside so many storages.
  func complaint(storages given: Int) -> ConfigurationComplaint? {
    guard given < storages else { return nil }
    return ConfigurationComplaint(
      "roles", text: "lack a storage on which the elected leader acts", hint: "add storage: 1")
  }
}
