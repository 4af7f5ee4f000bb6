using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Wetware.Cli.Locks;

/// <summary>
/// Lends the terminal of ww to the process group of the command that <c>ww lock</c> runs, as a shell does for a job. Without a terminal, it
/// does nothing.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ControllingTerminal(int group) : IDisposable
{
    private readonly int _file = Posix.Open("/dev/tty", flags: 0);

    // Cancel the runtime's handling of SIGCONT, which would reset the terminal's modes and the action for SIGTTOU.
    private readonly PosixSignalRegistration _continued = PosixSignalRegistration.Create(PosixSignal.SIGCONT, static context =>
        context.Cancel = true
    );

    /// <summary>
    /// Whether no other program needs the terminal. False in a pipeline, or if standard input is redirected; the command then gets the
    /// terminal only when it first tries to use the terminal.
    /// </summary>
    public static bool IsUnshared =>
        Posix.IsTerminal(0) == 1 && (Posix.IsTerminal(1) == 1 || Posix.Seek(1, 0, (int)SeekOrigin.Current) >= 0);

    public bool IsLent => Posix.GetForeground(_file) == group;

    /// <summary>Makes the command's process group the terminal's foreground group. Returns false if ww is in the background.</summary>
    public bool TryLend() => IsLent || (Posix.GetForeground(_file) == Posix.OwnGroup() && Posix.SetForeground(_file, group) == 0);

    public void TakeBack()
    {
        if (IsLent)
        {
            Posix.SetAction(Posix.SigTtou, Posix.Ignore);
            _ = Posix.SetForeground(_file, Posix.OwnGroup());

            // Continue the processes of ww's own job: a pager may have been stopped for using the terminal meanwhile.
            _ = Posix.Kill(0, Posix.SigCont);
        }
    }

    /// <summary>
    /// Stops ww, so that its shell sees a stopped job. Returns when the job is continued, or at once if no shell controls ww as a job.
    /// </summary>
    public void Suspend()
    {
        Span<long> handler = stackalloc long[Posix.OpaqueWords];
        _ = Posix.SwapAction(Posix.SigTstp, default, handler);
        if (IsLent)
        {
            // Ctrl+Z went only to the command's group, so pass it on to the other processes of ww's own job.
            TakeBack();
            Posix.SetAction(Posix.SigTstp, Posix.Ignore);
            _ = Posix.Kill(0, Posix.SigTstp);
        }

        Posix.SetAction(Posix.SigTstp, Posix.DefaultAction);
        _ = Posix.Raise(Posix.SigTstp);
        _ = Posix.SwapAction(Posix.SigTstp, handler, default);
    }

    public void Dispose()
    {
        TakeBack();
        _ = Posix.Close(_file);
        _continued.Dispose();
    }
}
