using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Keeps the connections of all crawls from using up the process's file descriptors, which would abort the process. A request waits for a
/// free descriptor before its timeout starts, because its server is not at fault for that wait. The system gives a new socket the lowest
/// free descriptor number, which shows how many are in use. Safe for concurrent use.
/// </summary>
/// <param name="descriptorsMax">The number of open descriptors at which a new request waits.</param>
/// <param name="waits">Called whenever a request begins or continues to wait.</param>
internal sealed class SocketLimit(int descriptorsMax, Action waits)
{
    /// <summary>
    /// A request never waits while fewer than this many are in progress, so that crawls continue even if the rest of the process has used
    /// up the descriptors.
    /// </summary>
    public const int RequestsMin = 4;

    private readonly Lock _gate = new();

    /// <summary>
    /// The requests that wait, in order. Invariant: it is empty unless at least <see cref="RequestsMin"/> requests are in progress, so one
    /// of them will end and let the next one start.
    /// </summary>
    private readonly LinkedList<TaskCompletionSource> _waiting = new();
    private long _tightUntil;
    private int _requests;

    public static SocketLimit None { get; } = new(int.MaxValue, static () => { });

    /// <summary>
    /// Whether half of the allowed descriptors were in use recently. If so, connections must not be kept open for further requests.
    /// </summary>
    public bool IsTight => Now < Volatile.Read(ref _tightUntil);

    private static long Now => (long)TimeProvider.System.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>
    /// Waits until the process has descriptors for a further request. The request counts as in progress until the result is disposed.
    /// </summary>
    public async ValueTask<Request> EnterAsync(CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource> waiter;
        lock (_gate)
        {
            ServeWaiting();
            if (_waiting.Count == 0 && TryEnter())
            {
                return new(this);
            }

            waiter = _waiting.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        waits();
        await waiter.Value.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            if (waiter.List is not null)
            {
                _waiting.Remove(waiter);
                throw new OperationCanceledException(cancellationToken);
            }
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
        // Add the requests in progress to the descriptors in use, because they may not have opened their sockets yet.
        var fits = _requests < RequestsMin || (!IsTight && _waiting.Count == 0) || LowestFree() + _requests < descriptorsMax;
        _requests += fits ? 1 : 0;
        return fits;
    }

    private void ServeWaiting()
    {
        while (_waiting.First is { } first && TryEnter())
        {
            _waiting.RemoveFirst();
            first.Value.SetResult();
        }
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

    private void Leave()
    {
        lock (_gate)
        {
            Invariant.Check(--_requests >= 0);
            ServeWaiting();
            if (_waiting.Count == 0)
            {
                return;
            }
        }

        waits();
    }

    internal readonly struct Request(SocketLimit limit) : IDisposable
    {
        public void Dispose() => limit.Leave();
    }
}
