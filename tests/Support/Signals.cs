using System.Diagnostics;

namespace Wetware.Testing;

/// <summary>Sends signals through the shell, because a system need not have the program <c>kill</c>.</summary>
internal static class Signals
{
    /// <param name="name">The name of the signal, without SIG.</param>
    /// <param name="processId">A process that the test has started.</param>
    public static void Send(string name, int processId)
    {
        using var shell = Process.Start("sh", ["-c", $"kill -s {name} {processId}"]);
        shell.WaitForExit();
    }
}
