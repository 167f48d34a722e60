// Every other module reaches the operating system through this one. What differs between systems has a
// declaration here; the rest of POSIX is passed on as it is.

#if canImport(Darwin)
  @_exported public import Darwin
#else
  @_exported public import Glibc
#endif

// Where Foundation is split, the rest of it would link 40 MB of ICU.
#if canImport(FoundationEssentials)
  @_exported public import FoundationEssentials
#else
  @_exported public import Foundation
#endif
