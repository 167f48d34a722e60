@_exported public import OrreryImages
@_exported public import OrreryLinux
@_exported public import OrreryDisk
@_exported public import OrreryTCP

#if os(Linux) && arch(x86_64)
typealias TraceEvent = PtraceEvent
#endif
