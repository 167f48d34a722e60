import Determinism
import ProtocolKit
import SystemKit
import Text

/// What the options of a scenario say about stores and clients.
struct RedlockOptions: ValidatedConfiguration {
  var store: RedlockStore.Configuration
  var holder: RedlockClient.Configuration

  /// How long keys live; a store that may have forgotten them is silent for a tenth longer.
  var timeToLive: Nanoseconds {
    get { holder.timeToLive }
    set {
      holder.timeToLive = newValue
      store.restartDelay = newValue + newValue / 10
    }
  }

  init(stores: Membership) {
    store = RedlockStore.Configuration()
    holder = RedlockClient.Configuration(stores: stores)
    timeToLive = holder.timeToLive
  }

  /// What is wrong with what clients are told.
  var complaint: ConfigurationComplaint? { holder.complaint }

  /// What scenarios can set, the time to live before the delay that follows from it.
  static let all: [ConfigurationOption<RedlockOptions>] = [
    .duration("ttl", \.timeToLive, atLeast: .milliseconds(10)),
    .duration("restart_delay", \.store.restartDelay),
    .choice("persistence", \.store.persistence),
    .integer("drift_factor_ppb", \.holder.driftFactor, in: 0...500_000_000).withoutExtremes(),
    .duration("margin", \.holder.margin),
    .duration("timeout", \.holder.timeout),
    .duration("retry", \.holder.retryLongest, atLeast: .milliseconds(1)),
    ConfigurationOption("fencing") { (value, _) throws(ScenarioError) in
      throw value.failure(
        "redlock gives no fencing tokens, so no storage can check them",
        hint: "use protocol \"locks\"")
    },
  ]
}
