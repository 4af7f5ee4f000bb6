namespace Wetware.Cli.Locks;

/// <summary>A running command with the processes that it has started. They are killed if ww ends first.</summary>
internal interface IProcessGroup : IDisposable
{
    /// <summary>The exit code of the process that ww has started, as a shell reports it.</summary>
    Task<int> Exited { get; }

    /// <summary>The standard output, if it is captured.</summary>
    Stream? Output { get; }

    bool IsEmpty { get; }

    /// <summary>The ids of the processes that this user can see.</summary>
    int[] Members();

    /// <summary>Lets the processes outlive ww.</summary>
    void Release();

    /// <summary>Asks all processes to end. Where the system has no such request, it kills them.</summary>
    void Terminate();

    /// <summary>Asks all processes to end, as Ctrl+C does.</summary>
    void Interrupt() => Terminate();

    void Kill();

    /// <summary>Has all processes killed before the lock expires, even if ww is suspended. Must follow each renewal.</summary>
    void UpdateDeadline();
}
