using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Wetware.Client;

namespace Wetware.Cli.Locks;

/// <summary>
/// A command in a process group of its own. This class reaps all child processes of ww, and handles ww's job control signals.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class UnixProcessGroup : IProcessGroup
{
    // PR_SET_CHILD_SUBREAPER, WUNTRACED, ESRCH and EINTR.
    private const int AdoptOrphans = 36;
    private const int ReportStops = 2;
    private const int NoSuchProcess = 3;
    private const int Interrupted = 4;

    /// <summary>The bits of a wait status with the fatal signal. All are set for a stopped process.</summary>
    private const int SignalBits = 0x7f;
    private const int SignalExit = 128;

    /// <summary>
    /// The pause before a stopped command continues. Without a shell that controls ww as a job, the command can stop again at once, so the
    /// pause prevents a busy loop.
    /// </summary>
    private static readonly TimeSpan s_resumePause = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource<int> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Watchdog _watchdog = new();
    private readonly HashSet<int> _groups = [];
    private readonly Lock _starting = new();
    private readonly LockHandle _held;
    private readonly ControllingTerminal _terminal;
    private readonly PosixSignalRegistration[] _forwarded;
    private readonly int _leader;
    private bool _isInterruptedAtTerminal;
    private volatile bool _isInterruptedByWw;

    /// <exception cref="System.ComponentModel.Win32Exception">The command cannot be started.</exception>
    public UnixProcessGroup(ProcessStartInfo start, LockHandle held)
    {
        // Remove the runtime's SIGCHLD handler, which could reap the command and consume its exit code. On Linux, also adopt orphans, which
        // would stay in the group as zombies if nothing else reaped them.
        Posix.SetAction(Posix.SigChld, Posix.DefaultAction);
        if (OperatingSystem.IsLinux())
        {
            _ = Posix.Control(AdoptOrphans, 1, 0, 0, 0);
        }

        var pipe = start.RedirectStandardOutput ? new AnonymousPipeServerStream(PipeDirection.In) : null;
        (Output, _held) = (pipe, held);
        _watchdog.Mark(start);
        string[] environment = [.. start.Environment.Select(static one => $"{one.Key}={one.Value}")];

        // Set a deadline before the start, so that the code is already JIT-compiled. The watchdog, a process that kills the command if ww
        // dies or hangs, then learns of the command after only one write to its pipe.
        UpdateDeadline();
        lock (_starting)
        {
            // The handlers come first, because a SIGHUP just after the start would otherwise end ww.
            _forwarded = Array.ConvertAll([Posix.SigHup, Posix.SigQuit, Posix.SigUsr1, Posix.SigUsr2, Posix.SigTstp], Forward);
            _leader = PosixSpawn.Start([start.FileName, .. start.ArgumentList], environment, pipe?.ClientSafePipeHandle, stream: 1);
        }

        _groups.Add(_leader);
        UpdateDeadline();
        pipe?.ClientSafePipeHandle.Dispose();

        // Ignore the terminal's stop signals, because ww must go on renewing the lock while it is in the background.
        Posix.SetAction(Posix.SigTtin, Posix.Ignore);
        Posix.SetAction(Posix.SigTtou, Posix.Ignore);
        _terminal = new(_leader);
        Continue();
        new Thread(Reap) { IsBackground = true, Name = "children" }.Start();
    }

    public Task<int> Exited => _exited.Task;

    public Stream? Output { get; }

    public bool IsEmpty
    {
        get
        {
            if (_groups.RemoveWhere(static group => Posix.Kill(-group, 0) != 0 && Marshal.GetLastPInvokeError() == NoSuchProcess) > 0)
            {
                Adopt();
            }

            if (_groups.Count == 0)
            {
                _watchdog.Dismiss();
            }

            return _groups.Count == 0 && Exited.IsCompleted;
        }
    }

    /// <summary>
    /// The watchdog kills the command when ww itself would: with a TTL of 6 s, at 5.4 s after the last renewal. Read this just before
    /// sending it, because any delay, such as the start of a process, comes out of the remaining 0.6 s.
    /// </summary>
    private TimeSpan UntilDeadline => _held.Keeper.Left + (_held.Lease.TimeToLive / 10);

    public int[] Members()
    {
        Adopt();
        var all = Process.GetProcesses();
        int[] members = [.. all.Select(static process => process.Id).Where(id => id > 0 && _groups.Contains(Posix.GroupOf(id)))];
        Array.ForEach(all, static process => process.Dispose());
        return members;
    }

    public void Release() => _watchdog.Dismiss();

    public void Terminate() => Ask(Posix.SigTerm);

    public void Interrupt()
    {
        _isInterruptedByWw = true;
        Ask(Posix.SigInt);
    }

    public void Kill() => Signal(Posix.SigKill);

    public void UpdateDeadline() => _watchdog.Watch(_groups, UntilDeadline);

    public void Dispose()
    {
        Array.ForEach(_forwarded, static one => one.Dispose());
        _terminal.Dispose();
        _watchdog.Dispose();
        if (_isInterruptedAtTerminal && Output is null)
        {
            // The terminal sent Ctrl+C only to the command, so a script that has called ww has not seen it. Send SIGINT to ww's own process
            // group. A shell aborts its script only if its child, ww, also dies of that signal.
            Posix.SetAction(Posix.SigInt, Posix.DefaultAction);
            _ = Posix.Kill(0, Posix.SigInt);
        }
    }

    /// <summary>Sends a signal. While the lock is held, it also sends SIGCONT, because a stopped process handles no signal.</summary>
    private void Ask(int signal)
    {
        Signal(signal);
        if (_held.IsHeld)
        {
            Signal(Posix.SigCont);
        }
    }

    private void Adopt()
    {
        var known = _groups.Count;
        _groups.UnionWith(ProcessTree.FindAdopted().Where(group => group != _watchdog.Group));
        if (_groups.Count > known && UntilDeadline > TimeSpan.Zero)
        {
            UpdateDeadline();
        }
    }

    private void Signal(int signal)
    {
        Adopt();
        ProcessTree.Expand(_groups);
        foreach (var group in _groups)
        {
            _ = Posix.Kill(-group, signal);
        }
    }

    private PosixSignalRegistration Forward(int signal) => PosixSignalRegistration.Create((PosixSignal)signal, context =>
        {
            lock (_starting)
            {
                // There is no leader if the start has failed.
                if (_leader != 0)
                {
                    context.Cancel = true;
                    _ = Posix.Kill(-_leader, signal);
                }
            }
        });

    private void Reap()
    {
        while (true)
        {
            var child = Posix.Wait(-1, out var status, ReportStops);
            if (child < 0 && Marshal.GetLastPInvokeError() != Interrupted)
            {
                return;
            }

            if (child != _leader)
            {
                continue;
            }

            var signal = status & SignalBits;
            if (signal == SignalBits)
            {
                OnStopped((byte)(status >> 8));
                continue;
            }

            _isInterruptedAtTerminal = signal == Posix.SigInt && _terminal.IsLent && !_isInterruptedByWw;

            // The first process has ended. The remaining background processes ignore Ctrl+C, so give the terminal back to ww.
            _terminal.TakeBack();
            if (_isInterruptedAtTerminal)
            {
                _ = Posix.Raise(Posix.SigInt);
            }

            _exited.TrySetResult(signal == 0 ? (byte)(status >> 8) : SignalExit + signal);
        }
    }

    private void OnStopped(int signal)
    {
        if (signal is Posix.SigTtin or Posix.SigTtou && _terminal.TryLend())
        {
            Continue();
        }
        else if (signal is Posix.SigTtin or Posix.SigTtou || signal == Posix.SigTstp)
        {
            _terminal.Suspend();
            Thread.Sleep(s_resumePause);
            Continue();
        }
    }

    private void Continue()
    {
        if (!_held.IsHeld)
        {
            return;
        }

        if (ControllingTerminal.IsUnshared)
        {
            _terminal.TryLend();
        }

        _ = Posix.Kill(-_leader, Posix.SigCont);
    }
}
