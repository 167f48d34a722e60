// swift-tools-version: 6.2

import PackageDescription

/// Orrery by version from the Git URL in `ORRERY_URL`; without that, the checkout around this example.
let orrery: Package.Dependency =
  Context.environment["ORRERY_URL"].map { .package(url: $0, from: "0.3.0") }
  ?? .package(name: "orrery", path: "../..")

let package = Package(
  name: "swift-test",
  platforms: [.macOS(.v15)],
  dependencies: [orrery],
  targets: [
    .testTarget(
      name: "FailoverTests", dependencies: [.product(name: "OrreryTesting", package: "orrery")])
  ]
)
