using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Client;

namespace Wetware.Cli.Locks;

/// <summary>A process that runs only while a lock is held. It shares the standard streams of ww.</summary>
internal static partial class GuardedProcess
{
    private const int Terminate = 15;
    private const int NoSuchFile = 2;

    /// <summary>The exit codes of shells for a program that cannot be run, and for one that does not exist.</summary>
    private const int CannotRun = 126;
    private const int NoSuchProgram = 127;

    /// <summary>How long the process can take to end after an interruption. It is less than <see cref="Interruption"/> gives ww.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(20);

    /// <summary>How long the output of an ended process is still read after an interruption.</summary>
    private static readonly TimeSpan s_lastOutput = TimeSpan.FromSeconds(1);

    /// <summary>Returns the exit code of the process, or a failure if the lock was lost before its end.</summary>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="held">The lock. It is released when the process has ended.</param>
    /// <param name="output">Takes the standard output instead, if it is not null.</param>
    /// <param name="interrupted">Asks the process to end.</param>
    public static async Task<int> RunAsync(string[] program, LockHandle held, Stream? output, CancellationToken interrupted)
    {
        var start = new ProcessStartInfo(program[0], program[1..]) { RedirectStandardOutput = output is not null };
        start.Environment["WETWARE_FENCING_TOKEN"] = held.FencingToken.ToString(CultureInfo.InvariantCulture);
        using var process = new Process { StartInfo = start };
        using var kill = new CancellationTokenSource();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        // Without a handler, SIGHUP would end ww, and leave the process running without the lock.
        using var hangup = Hangup.Handle(stop.Cancel);
        try
        {
            process.Start();
        }
        catch (Win32Exception failure)
        {
            var line = $"cannot run '{program[0]}': {Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode)}";
            return Commands.Complain(line, failure.NativeErrorCode == NoSuchFile ? NoSuchProgram : CannotRun);
        }

        using var abandon = new CancellationTokenSource();
        var copied = output is null
            ? Task.CompletedTask
            : Task.Run(() => process.StandardOutput.BaseStream.CopyToAsync(output, abandon.Token), CancellationToken.None);
        using var killNow = CancellationTokenSource.CreateLinkedTokenSource(kill.Token);
        // A fifth of the time to live is left when the lock counts as lost. The process gets half of that.
        await using (held.Lost.Register(() => Ask(process, kill, held.Lease.TimeToLive / 10)))
        await using (stop.Token.Register(() => Ask(process, killNow, s_grace)))
        {
            await process.WaitForExitAsync(killNow.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }

        var code = held.IsHeld
            ? process.ExitCode
            : Commands.Complain(
                $"lock '{held.Lease.Name}' was lost while the command ran: "
                    + (held.RenewalFailure?.Message ?? "it was not renewed in time"),
                ExitCode.Failure
            );

        // Children of the process can keep its output open, as in a pipeline. They do not keep the lock.
        await held.DisposeAsync().ConfigureAwait(false);
        await using (stop.Token.Register(() => abandon.CancelAfter(s_lastOutput)))
        {
            await copied.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return copied.Exception?.InnerException is { } lost ? Commands.Complain(lost.Message, ExitCode.Failure) : code;
    }

    /// <summary>Asks the process to end, and sets the time after which it is killed. Windows has no such request.</summary>
    private static void Ask(Process process, CancellationTokenSource kill, TimeSpan grace)
    {
        var isAsked = !OperatingSystem.IsWindows() && !process.HasExited && Signal(process.Id, Terminate) == 0;
        kill.CancelAfter(isAsked ? grace : TimeSpan.Zero);
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Signal(int process, int signal);
}
