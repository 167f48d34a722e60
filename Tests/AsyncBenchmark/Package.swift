// swift-tools-version: 6.2

import PackageDescription

// A package of its own, so that a release build compiles nothing but the scheduler.
let package = Package(
  name: "async-benchmark",
  platforms: [.macOS(.v15)],
  dependencies: [.package(name: "orrery", path: "../..")],
  targets: [
    .testTarget(
      name: "Throughput", dependencies: [.product(name: "OrreryConcurrency", package: "orrery")],
      path: "Tests")
  ]
)
