using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// The threads that receive for the sockets of one owner, such as a node: a dedicated thread for each of the first sockets, and shared
/// epoll threads (pollers) for the others. Each thread ends when it has no socket, so there is nothing to dispose. Safe for concurrent use.
/// </summary>
internal sealed class ReceiveThreads
{
    private readonly Poller?[] _pollers = new Poller?[Environment.ProcessorCount];
    private uint _next;
    private int _dedicated;

    /// <summary>For the sockets of the public <see cref="Transports"/>, which have no owner.</summary>
    public static ReceiveThreads Unowned { get; } = new();

    /// <summary>Reserves a dedicated thread for one socket. Returns false if <paramref name="countMax"/> are already reserved.</summary>
    public bool TryTake(int countMax)
    {
        if (Interlocked.Increment(ref _dedicated) <= countMax)
        {
            return true;
        }

        Return();
        return false;
    }

    /// <summary>Undoes <see cref="TryTake"/>.</summary>
    public void Return() => Invariant.Check(Interlocked.Decrement(ref _dedicated) >= 0);

    /// <summary>The next poller, round-robin. Only Linux has them.</summary>
    public Poller NextPoller() =>
        LazyInitializer.EnsureInitialized(ref _pollers[Interlocked.Increment(ref _next) % _pollers.Length], static () => new Poller());
}
