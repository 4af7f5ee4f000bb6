using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Client;

namespace Wetware.Cli.Locks;

/// <summary>
/// Runs the child command of <c>ww lock</c>, which may run only while a cluster-wide lock is held. The command shares the standard streams
/// of ww. Its "first process" is the one that ww starts.
/// </summary>
internal static class GuardedProcess
{
    private const int NoSuchFile = 2;

    /// <summary>The exit codes of shells for a program that cannot be run, and for one that does not exist.</summary>
    private const int CannotRun = 126;
    private const int NoSuchProgram = 127;

    /// <summary>The largest capacity in bytes that an unprivileged process can give a pipe on Linux.</summary>
    private const int PipeBytesMax = 1 << 20;

    /// <summary>
    /// How long the command may take to end after an interruption, before it is killed. This is shorter than the time after which
    /// <see cref="Interruption"/> ends ww itself.
    /// </summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How long to wait for killed processes to disappear. Any that remain belong to another user, or hang in the kernel.
    /// </summary>
    private static readonly TimeSpan s_killMax = TimeSpan.FromSeconds(5);

    /// <summary>How long ww waits for the remaining output of an ended command before it prints a notice.</summary>
    private static readonly TimeSpan s_lastOutput = TimeSpan.FromSeconds(1);

    /// <summary>The interval for polling the process group, because no system call waits for a group to become empty.</summary>
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the exit code of the command, or a failure if the lock was lost before its end.</summary>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="held">
    /// The lock. It is released when the last process of the command has ended, or when the remaining processes are left to run without it.
    /// </param>
    /// <param name="leftovers">What happens to the processes that outlast the first one.</param>
    /// <param name="output">Receives the command's standard output; null to let the command inherit that of ww.</param>
    /// <param name="interrupted">Asks the command to end.</param>
    public static async Task<int> RunAsync(
        string[] program,
        LockHandle held,
        Leftovers leftovers,
        Stream? output,
        CancellationToken interrupted
    )
    {
        var start = new ProcessStartInfo(program[0], program[1..]) { RedirectStandardOutput = output is not null };
        start.Environment["WETWARE_FENCING_TOKEN"] = held.FencingToken.ToString(CultureInfo.InvariantCulture);

        using var group = TryStart(start, held, out var code);
        if (group is null)
        {
            return code;
        }

        using var abandon = new CancellationTokenSource();
        var copied = output is null
            ? Task.CompletedTask
            : Task.Run(() => CopyAsync(group.Output!, output, abandon.Token), CancellationToken.None);
        await SuperviseAsync(group, held, leftovers, interrupted).ConfigureAwait(false);
        code = held.IsHeld ? await group.Exited.ConfigureAwait(false) : ReportLoss(group, held);

        // Release the lock before waiting for the end of the output. A daemon that has left the process group can keep the pipe open, and
        // must not keep the lock held.
        await held.DisposeAsync().ConfigureAwait(false);
        await using (interrupted.Register(abandon.Cancel))
        {
            if (leftovers == Leftovers.Wait)
            {
                await ExplainOpenOutputAsync(copied).ConfigureAwait(false);
            }
            else
            {
                await abandon.CancelAsync().ConfigureAwait(false);
            }

            await copied.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return copied.Exception?.InnerException is { } lost ? Commands.Complain(lost.Message, ExitCode.Failure) : code;
    }

    private static IProcessGroup? TryStart(ProcessStartInfo start, LockHandle held, out int code)
    {
        code = ExitCode.Success;
        try
        {
            return OperatingSystem.IsWindows() ? new WindowsJob(start) : new UnixProcessGroup(start, held);
        }
        catch (Win32Exception failure)
        {
            var line = $"cannot run '{start.FileName}': {Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode)}";
            code = Commands.Complain(line, failure.NativeErrorCode == NoSuchFile ? NoSuchProgram : CannotRun);
            return null;
        }
    }

    /// <summary>
    /// Supervises the command's process group until it is empty or is left to run on. It gives up if the lock is lost and the processes
    /// survive being killed.
    /// </summary>
    private static async Task SuperviseAsync(IProcessGroup group, LockHandle held, Leftovers leftovers, CancellationToken interrupted)
    {
        // Without a renewal, ww treats the lock as lost while a fifth of its time to live is still left. The command gets half of that time
        // to end before it is killed, so that it is gone before another client can get the lock.
        var tenth = held.Lease.TimeToLive / 10;
        var clock = Stopwatch.StartNew();
        var nextDeadline = tenth / 2;
        TimeSpan? killAt = null;
        var isTerminated = false;
        LeftoverNotice? notice = null;
        while (!group.IsEmpty && (held.IsHeld || killAt is null || clock.Elapsed < killAt + s_killMax))
        {
            var now = clock.Elapsed;
            var hasEnded = group.Exited.IsCompleted;
            var isAborted = !held.IsHeld || interrupted.IsCancellationRequested;
            if (hasEnded && !isAborted && leftovers == Leftovers.Leave)
            {
                group.Release();
                return;
            }

            if (hasEnded && held.IsHeld)
            {
                notice ??= new(held.Lease.Name, leftovers);
                notice.PrintIfDue(group);
            }

            if (isAborted || (hasEnded && leftovers == Leftovers.Stop))
            {
                // Pass SIGINT on only while the first process runs. A shell's background jobs ignore SIGINT, so they get SIGTERM once the
                // shell has ended.
                var interrupts = Interruption.IsInterrupt && held.IsHeld && !group.Exited.IsCompleted;
                if (interrupts ? killAt is null : !isTerminated)
                {
                    Action ask = interrupts ? group.Interrupt : group.Terminate;
                    ask();
                    isTerminated = !interrupts;

                    // Sending the signal may have found further process groups, so set the kill deadline again at once, for them too.
                    nextDeadline = now;
                }

                // If ww was suspended and notices the loss of the lock late, part of the command's grace period has already passed.
                var grace = held.IsHeld ? s_grace : tenth + TimeSpan.FromTicks(Math.Clamp(held.Keeper.Left.Ticks, -tenth.Ticks, 0));
                killAt = killAt < now + grace ? killAt : now + grace;
            }

            if (now >= killAt)
            {
                group.Kill();
            }

            if (now >= nextDeadline && held.IsHeld)
            {
                // After a renewal at the last moment, the former deadline is only a tenth away.
                group.UpdateDeadline();
                nextDeadline = now + (tenth / 2);
            }

            await Task.Delay(s_poll, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static int ReportLoss(IProcessGroup group, LockHandle held)
    {
        var why = held.RenewalFailure?.Message ?? "it was not renewed in time";
        var left = group.IsEmpty ? "" : "; some of its processes cannot be killed, and still run";
        return Commands.Complain($"lock '{held.Lease.Name}' was lost while the command ran: {why}{left}", ExitCode.Failure);
    }

    private static async Task ExplainOpenOutputAsync(Task copied)
    {
        await copied.WaitAsync(s_lastOutput).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!copied.IsCompleted)
        {
            await Console
                .Error.WriteLineAsync("ww: the lock is released, but the command's output has not ended; '--leftovers leave' does not wait")
                .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Copies the command's output. Closes the pipe even after a failure, so that the command does not block while writing to it.
    /// </summary>
    private static async Task CopyAsync(Stream pipe, Stream output, CancellationToken stop)
    {
        await using (pipe)
        {
            var buffer = new byte[PipeBytesMax];
            try
            {
                while (await pipe.ReadAsync(buffer, stop).ConfigureAwait(false) is > 0 and var count)
                {
                    await output.WriteAsync(buffer.AsMemory(0, count), CancellationToken.None).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException)
            {
                // What the command has written before its end may still be in the pipe. One read takes all of that.
                using var last = new CancellationTokenSource(s_lastOutput);
                var count = await pipe.ReadAsync(buffer, last.Token).ConfigureAwait(false);
                await output.WriteAsync(buffer.AsMemory(0, count), CancellationToken.None).ConfigureAwait(false);
            }
        }
    }
}
