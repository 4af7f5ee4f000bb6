using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Keeps the connections of all crawls from taking the last descriptors of their process, which would abort it. A new socket gets the
/// lowest free number, which shows how many are in use. Safe for concurrent use.
/// </summary>
/// <param name="descriptorsMax">The number of open descriptors at which a new connection waits.</param>
/// <param name="waits">Called before each pause of one that waits.</param>
internal sealed class SocketLimit(int descriptorsMax, Action waits)
{
    private const int PauseMilliseconds = 100;
    private long _tightUntil;

    public static SocketLimit None { get; } = new(int.MaxValue, static () => { });

    /// <summary>Whether half of them were in use recently. Then connections must not stay open for further requests.</summary>
    public bool IsTight => Now < Volatile.Read(ref _tightUntil);

    private static long Now => (long)TimeProvider.System.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Waits until the process can afford another socket.</summary>
    public async Task<Socket> OpenAsync(AddressFamily family, CancellationToken cancellationToken)
    {
        Invariant.Check(descriptorsMax >= 0);
        while (true)
        {
            var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            var number = OperatingSystem.IsWindows() ? 0 : socket.SafeHandle.DangerousGetHandle();
            if (number >= descriptorsMax / 2)
            {
                Volatile.Write(ref _tightUntil, Now + Limits.IdleMillisecondsMax);
            }

            if (number < descriptorsMax)
            {
                return socket;
            }

            socket.Dispose();
            waits();
            await Task.Delay(PauseMilliseconds, cancellationToken).ConfigureAwait(false);
        }
    }
}
