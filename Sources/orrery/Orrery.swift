import Catalog
import OrreryCommands

let systems = OrreryCatalog.systems

/// The program `orrery`: every verb over every system of the catalog.
@main struct Orrery {
  static func main() async {
    await OrreryMain.run(systems: systems, benchmarks: OrreryCatalog.benchmarks)
  }
}
