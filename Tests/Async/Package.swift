// swift-tools-version: 6.2

import PackageDescription

/// The limit of the main package, for the type checker's steps on one expression.
let mostSolverSteps = 20_000

/// As in the main package, the gate refuses an expression that is slow to type-check.
let checks: [SwiftSetting] =
  Context.environment["ORRERY_STRICT"] == "1"
  ? [.unsafeFlags(["-Xfrontend", "-solver-scope-threshold=\(mostSolverSteps)"])] : []

// The hooks fix the hash order of their process, which would hide bugs from the other tests. So these tests are
// a package of their own.
let package = Package(
  name: "async-tests",
  platforms: [.macOS(.v15)],
  dependencies: [.package(name: "orrery", path: "../..")],
  targets: [
    .testTarget(
      name: "ConcurrencyTests",
      dependencies: [.product(name: "OrreryConcurrency", package: "orrery")],
      path: "ConcurrencyTests", swiftSettings: checks),
    .testTarget(
      name: "HostsTests", dependencies: [.product(name: "OrreryHosts", package: "orrery")],
      path: "HostsTests", swiftSettings: checks),
  ]
)
