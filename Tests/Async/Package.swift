// swift-tools-version: 6.2

import PackageDescription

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
      path: "ConcurrencyTests"),
    .testTarget(
      name: "HostsTests", dependencies: [.product(name: "OrreryHosts", package: "orrery")],
      path: "HostsTests"),
  ]
)
