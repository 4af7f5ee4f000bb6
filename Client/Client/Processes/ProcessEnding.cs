namespace Wetware.Client;

/// <summary>How a program ended. The numbers are those of the Cap'n Proto schema.</summary>
public enum ProcessEnding
{
    /// <summary>It ended by itself, with its own exit code.</summary>
    Exited,

    /// <summary>It executed an invalid operation of WebAssembly, or reached a limit.</summary>
    Trapped,

    /// <summary>It was killed from outside.</summary>
    Killed,
}
