@_exported public import OrreryKit
@_exported public import OrreryScripting
@_exported public import Testing
