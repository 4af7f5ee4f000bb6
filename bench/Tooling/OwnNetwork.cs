using System.Runtime.InteropServices;
using Wetware.Tooling.Processes;

namespace Wetware.Tooling;

/// <summary>
/// Runs this program again in a network namespace of its own, where it can add switches and addresses without touching the host's network.
/// That needs root on Linux.
/// </summary>
internal static class OwnNetwork
{
    /// <summary>The environment variable in which the parent process passes its own network namespace to the child.</summary>
    private const string OuterVariable = "WETWARE_OUTER_NETWORK";

    public static bool IsEntered => Environment.GetEnvironmentVariable(OuterVariable) is { } outer && outer != Current;

    public static bool CanEnter => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && !IsEntered && Run(["true"]) == 0;

    private static string? Current => new FileInfo("/proc/self/ns/net").LinkTarget;

    /// <summary>Runs this program with arguments, and returns its exit code.</summary>
    public static int Enter(IEnumerable<string> arguments)
    {
        var host = Environment.ProcessPath!;
        string[] self = Path.GetFileName(host) == "dotnet" ? [host, Environment.GetCommandLineArgs()[0]] : [host];
        return Run([.. self, .. arguments]);
    }

    private static int Run(string[] command)
    {
        const string Script = "command -v ip > /dev/null && exec unshare --net sh -c 'ip link set lo up && exec \"$@\"' sh \"$@\"";
        var start = ChildProcess.Describe("sh", ["-c", Script, "sh", .. command], Pipes.None);
        start.Environment[OuterVariable] = Current;
        using var child = ChildProcess.Start(start);
        // A terminal interrupts the child too. This process ignores the signal, and waits until the child has cleaned up.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, static signal => signal.Cancel = true);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            ChildProcess.Signal("TERM", child.Id);
        });
        child.WaitForExit();
        return child.ExitCode;
    }
}
