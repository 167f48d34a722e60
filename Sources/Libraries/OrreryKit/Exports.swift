// swift-format-ignore-file

@_exported public import Checking
@_exported public import Determinism
@_exported public import Exploration
@_exported public import OrreryExhaustion
@_exported public import PropertyCheckers
@_exported public import ProtocolKit
@_exported public import Scenarios
@_exported public import SystemKit
@_exported public import Text
@_exported public import Workloads

// `Histories.Operation` would be ambiguous beside Foundation's, and `Simulation.Clock` would hide Swift's.
// So these two modules are passed on type by type.
@_exported public import struct Histories.BankSpecification
@_exported public import enum Histories.Completion
@_exported public import struct Histories.CounterSpecification
@_exported public import protocol Histories.DeterministicSpecification
@_exported public import struct Histories.FetchAndAddSpecification
@_exported public import struct Histories.GrowOnlySetSpecification
@_exported public import struct Histories.History
@_exported public import struct Histories.Invocation
@_exported public import struct Histories.LeaseSpecification
@_exported public import struct Histories.ListSpecification
@_exported public import struct Histories.MultiRegisterSpecification
@_exported public import struct Histories.MutexSpecification
@_exported public import struct Histories.NondeterministicRegisterSpecification
@_exported public import struct Histories.OperationID
@_exported public import struct Histories.PoolSpecification
@_exported public import struct Histories.ProcessID
@_exported public import struct Histories.ProductSpecification
@_exported public import struct Histories.ReentrantMutexSpecification
@_exported public import struct Histories.RegisterSpecification
@_exported public import struct Histories.SemaphoreSpecification
@_exported public import protocol Histories.SequentialSpecification
@_exported public import struct Histories.SetSpecification
@_exported public import struct Histories.SpecificationError
@_exported public import struct Histories.TextStoreSpecification
@_exported public import struct Histories.UniqueIDSpecification
@_exported public import enum Histories.Value
@_exported public import struct Simulation.ClusterShape
@_exported public import struct Simulation.EventID
@_exported public import struct Simulation.FaultKind
@_exported public import enum Simulation.RecordingLevel
@_exported public import struct Simulation.Simulator
@_exported public import struct Simulation.StateField
@_exported public import struct Simulation.TraceEvent
@_exported public import struct Simulation.TraceRecorder
