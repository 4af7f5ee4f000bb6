using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Keeps the connections of all crawls from taking the last descriptors of their process, which would abort it. A request waits before its
/// time begins, because its server is not at fault. A new socket gets the lowest free number, which shows how many are in use. Safe for
/// concurrent use.
/// </summary>
/// <param name="descriptorsMax">The number of open descriptors at which a new request waits.</param>
/// <param name="waits">Called before each pause of one that waits.</param>
internal sealed class SocketLimit(int descriptorsMax, Action waits)
{
    /// <summary>Requests that never wait, so that crawls go on even if the rest of the process has used up their part.</summary>
    public const int RequestsMin = 4;

    private const int PauseMilliseconds = 100;
    private long _tightUntil;
    private int _requests;

    public static SocketLimit None { get; } = new(int.MaxValue, static () => { });

    /// <summary>Whether half of them were in use recently. Then connections must not stay open for further requests.</summary>
    public bool IsTight => Now < Volatile.Read(ref _tightUntil);

    private static long Now => (long)TimeProvider.System.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Waits until the process can afford a request, which counts until it is disposed of.</summary>
    public async ValueTask<Request> EnterAsync(CancellationToken cancellationToken)
    {
        while (!TryEnter())
        {
            waits();
            await Task.Delay(PauseMilliseconds, cancellationToken).ConfigureAwait(false);
        }

        return new(this);
    }

    public Socket Open(AddressFamily family)
    {
        var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (NumberOf(socket) >= descriptorsMax / 2)
        {
            Volatile.Write(ref _tightUntil, Now + Limits.IdleMillisecondsMax);
        }

        return socket;
    }

    private static nint NumberOf(Socket socket) => OperatingSystem.IsWindows() ? 0 : socket.SafeHandle.DangerousGetHandle();

    private bool TryEnter()
    {
        // The others may not have their sockets yet.
        var requests = Interlocked.Increment(ref _requests);
        if (requests <= RequestsMin || !IsTight || LowestFree() + requests <= descriptorsMax)
        {
            return true;
        }

        Leave();
        return false;
    }

    private long LowestFree()
    {
        try
        {
            using var probe = Open(AddressFamily.InterNetwork);
            return NumberOf(probe);
        }
        catch (SocketException)
        {
            return descriptorsMax;
        }
    }

    private void Leave() => Invariant.Check(Interlocked.Decrement(ref _requests) >= 0);

    internal readonly struct Request(SocketLimit limit) : IDisposable
    {
        public void Dispose() => limit.Leave();
    }
}
