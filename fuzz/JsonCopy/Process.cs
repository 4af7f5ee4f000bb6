namespace Wetware.Fuzz.JsonCopy;

/// <summary>What belongs to this process, and not to the replicated state.</summary>
internal static class Process
{
    /// <summary>Whether it books a wrong amount, which the run must find.</summary>
    public static bool IsCanary { get; set; }

    /// <summary>The number of commands that its replica has applied. Those in a snapshot do not count.</summary>
    public static int Applied { get; set; }
}
