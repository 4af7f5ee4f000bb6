using System.Runtime.InteropServices;

namespace Wetware.Cli;

/// <summary>
/// Converts the first SIGINT or SIGTERM to a cancellation. It is active before the command starts, so that no signal is missed. A second
/// signal ends the process at once. The process is also ended if the command stays blocked in a read or write, or does not stop in time.
/// </summary>
internal sealed class Interruption : IDisposable
{
    private const int SignalExit = 128;

    /// <summary>
    /// The seconds that a command which stops slowly gets after a signal, before the process is ended. A node uses them to hand its work
    /// over to other nodes.
    /// </summary>
    private const int NodeSecondsMax = 30;

    /// <summary>
    /// The seconds that any other command gets after a signal, before the process is ended. A queue consumer uses them to ack the messages
    /// that it has printed, and to store its read position.
    /// </summary>
    private const int ClientSecondsMax = 10;

    /// <summary>The number of blocking calls in progress. The next field counts those that have ended.</summary>
    private static int s_blocked;
    private static int s_ended;

    private readonly CancellationTokenSource _cancellation = new();
    private readonly PosixSignalRegistration[] _registrations;
    private readonly bool _stopsSlowly;
    private Timer? _late;

    /// <param name="stopsSlowly">Whether the command stops slowly, because it must shut down nodes or a child process gracefully.</param>
    public Interruption(bool stopsSlowly)
    {
        _stopsSlowly = stopsSlowly;
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Hear),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Hear),
            // Supervisors on Windows stop a process with Ctrl+Break. SIGTERM there means only that the system shuts down.
            .. OperatingSystem.IsWindows() ? [PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Hear)] : (PosixSignalRegistration[])[],
        ];
    }

    /// <summary>Whether the first signal was SIGINT.</summary>
    public static bool IsInterrupt { get; private set; }

    public CancellationToken Token => _cancellation.Token;

    /// <summary>
    /// Marks a blocking call that cannot be cancelled. If the call is still blocked a second after a signal, the process is ended, unless
    /// the command stops slowly.
    /// </summary>
    public static BlockingCall Blocking()
    {
        Interlocked.Increment(ref s_blocked);
        return default;
    }

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }

        _late?.Dispose();
        _cancellation.Dispose();
    }

    private void Hear(PosixSignalContext context)
    {
        var (seconds, ended, code) = (0, Volatile.Read(ref s_ended), SignalExit + (context.Signal == PosixSignal.SIGINT ? 2 : 15));
        var late = new Timer(_ => Check(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        if (Interlocked.CompareExchange(ref _late, late, null) is not null)
        {
            late.Dispose();
            return;
        }

        context.Cancel = true;
        IsInterrupt = context.Signal == PosixSignal.SIGINT;
        _cancellation.Cancel();

        void Check()
        {
            var isStuck = Interlocked.Exchange(ref ended, Volatile.Read(ref s_ended)) == ended && Volatile.Read(ref s_blocked) > 0;
            if (isStuck && !_stopsSlowly)
            {
                Environment.Exit(ExitCode.Interrupted);
            }

            if (Interlocked.Increment(ref seconds) >= (_stopsSlowly ? NodeSecondsMax : ClientSecondsMax))
            {
                Environment.Exit(code);
            }
        }
    }

    /// <summary>Disposed of when the call has returned.</summary>
    internal readonly struct BlockingCall : IDisposable
    {
        public void Dispose()
        {
            Interlocked.Increment(ref s_ended);
            Interlocked.Decrement(ref s_blocked);
        }
    }
}
