package import Determinism
import OrreryDrivers
package import ProtocolKit
import Scenarios
package import Supervisor
package import SystemKit
import Text

/// The keys of `system.options` that every supervised program has, be it a server or a Maelstrom node.
package protocol SupervisorOptions: ValidatedConfiguration {
  /// How likely a system call lets another thread run.
  var switching: Ratio { get set }
  var limits: ProgramLimits { get set }
}

extension SupervisorOptions {
  package static var usualSwitching: Ratio { .percent(10) }

  /// `switching` as the supervisor takes it.
  package var switchingPerMillion: UInt64 {
    UInt64(UInt128(switching.numerator) * 1_000_000 / UInt128(switching.denominator))
  }

  package static var switchingOption: ConfigurationOption<Self> {
    ConfigurationOption("thread_switching") { (value, options) throws(ScenarioError) in
      options.switching = try value.share()
    } written: { _ in
      JSON5Value.decimal("0.1")
    }
  }

  package static var limitOptions: [ConfigurationOption<Self>] {
    [
      .integer("memory_mib", \.limits.memory, in: 1...1 << 20),
      .integer("output_mib", \.limits.output, in: 1...1 << 12),
      .duration("spin_limit", \.spinLimit, atLeast: .milliseconds(100)),
    ]
  }

  private var spinLimit: Nanoseconds {
    get { Nanoseconds(limits.spin) }
    set { limits.spin = min(newValue, .seconds(86_400)).count }
  }
}
