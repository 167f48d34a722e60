// Every file of this target sees the workbench.
@_exported public import OrreryWorkbench
