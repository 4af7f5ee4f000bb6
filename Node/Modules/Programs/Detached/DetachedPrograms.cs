namespace Wetware.Host.Services.Detached;

/// <summary>The parts of a node for detached programs. They exist from the first call, or the first program of the cluster.</summary>
internal sealed record DetachedPrograms(
    ProgramStore Store,
    ProgramAdmin Admin,
    ProgramSupervisor Supervisor,
    FolderFinder Folders,
    AttachedProcesses Attached
);
