@_exported public import Distributed
@_exported public import OrreryConcurrency
@_exported public import OrreryInterfaces
@_exported public import OrreryTesting
