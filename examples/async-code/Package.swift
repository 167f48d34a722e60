// swift-tools-version: 6.2

import PackageDescription

/// Orrery by version from the Git URL in `ORRERY_URL`; without that, the checkout around this example.
let orrery: Package.Dependency =
  Context.environment["ORRERY_URL"].map { .package(url: $0, from: "0.3.0") }
  ?? .package(name: "orrery", path: "../..")

let package = Package(
  name: "async-code",
  platforms: [.macOS(.v15)],
  dependencies: [orrery],
  targets: [
    // Production code links only the protocols.
    .target(
      name: "Register", dependencies: [.product(name: "OrreryInterfaces", package: "orrery")]),
    .testTarget(
      name: "ActorTests", dependencies: [.product(name: "OrreryConcurrency", package: "orrery")]),
    .testTarget(
      name: "ClusterTests",
      dependencies: ["Register", .product(name: "OrreryHosts", package: "orrery")]),
  ]
)
