import Catalog
import OrreryCommands
import OrreryModels

/// For the tests that `orrery shrink --emit swift-test` writes; the program never reads it.
let systems = OrreryCatalog.systems

/// The program `orrery`: every verb over every system of the catalog.
@main struct Orrery {
  static func main() async {
    await OrreryMain.run(
      families: OrreryCatalog.families, models: BundledModels.all,
      benchmarks: [BundledModels.benchmark])
  }
}
