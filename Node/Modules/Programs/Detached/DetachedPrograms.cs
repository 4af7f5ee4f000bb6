namespace Wetware.Host.Services.Detached;

/// <summary>
/// The parts of a node for detached programs (those that the cluster keeps running). They are created at the first call of the service for
/// such programs, or when the cluster gets its first such program.
/// </summary>
internal sealed record DetachedPrograms(
    ProgramStore Store,
    ProgramAdmin Admin,
    ProgramSupervisor Supervisor,
    FolderFinder Folders,
    AttachedProcesses Attached
);
