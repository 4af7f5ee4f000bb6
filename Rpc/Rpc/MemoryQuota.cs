using Wetware.Core.Threading;

namespace Wetware.Rpc;

/// <summary>
/// Limits the memory that the peer of one connection can make this process hold: calls, answers, capabilities, and messages that have
/// partly arrived or wait to be sent. A connection that exceeds it ends. Safe for concurrent use.
/// </summary>
/// <param name="bytesMax">The limit in bytes.</param>
/// <param name="shared">The quota that several connections share; null for none.</param>
public sealed class MemoryQuota(long bytesMax, SharedMemoryQuota? shared = null)
{
    // Changes smaller than this are not reported to the shared quota, so that small calls do not take its lock.
    private const long StepBytes = 64 * 1024;

    private Action<CloseReason>? _end;
    private Action<string>? _part;
    private long _bytesMax = bytesMax;
    private long _reported;
    private volatile bool _hasLeft;

    /// <summary>The limit in bytes. It can be changed at any time, for example after a login.</summary>
    public long BytesMax
    {
        get => Volatile.Read(ref _bytesMax);
        set => Volatile.Write(ref _bytesMax, value);
    }

    /// <summary>
    /// Returns whether the connection may use the part of the shared quota that is reserved for preferred connections. Called under a lock
    /// when the shared quota is exceeded.
    /// </summary>
    public Func<bool> IsPreferred { get; init; } = static () => false;

    /// <summary>
    /// The owner of the connection, such as a user's account. When the shared quota is exceeded, it adds up the memory of connections with
    /// equal owners to choose which to end. Null if the connection is counted alone.
    /// </summary>
    public object? Owner { get; init; }

    /// <summary>
    /// The bytes that this process holds for the peer, accurate to 64 KiB. After the connection has ended, the last value stays.
    /// </summary>
    public long Bytes => Volatile.Read(ref _reported);

    /// <summary>Puts a connection under the quota.</summary>
    /// <param name="end">Ends the connection. Must not be called under a lock.</param>
    /// <exception cref="InvalidOperationException">The quota belongs to another connection.</exception>
    /// <param name="guard">Runs the background work of the connection that enters.</param>
    internal void Enter(Action<CloseReason> end, Guard guard)
    {
        if (Interlocked.CompareExchange(ref _end, end, null) is not null)
        {
            throw new InvalidOperationException("a memory quota belongs to one connection; several connections use a shared quota");
        }

        // The shared quota may end this connection from another connection's thread. Queue the work, so that this connection's cleanup does
        // not run there.
        _part = reason => guard.Queue(End, reason);
        shared?.Add(_part, IsPreferred, Owner);
    }

    /// <summary>Removes the connection from the shared quota after it has ended.</summary>
    internal void Leave()
    {
        _hasLeft = true;
        shared?.Remove(_part!);
    }

    /// <summary>
    /// Records the bytes that this process holds for the peer. Ends the connection if they exceed this quota. The shared quota may end any
    /// of its connections. Must not be called under a lock.
    /// </summary>
    internal void Report(long bytes)
    {
        if (_hasLeft)
        {
            return;
        }

        if (bytes > BytesMax)
        {
            End($"the peer's calls, answers and capabilities take {bytes} bytes here, and at most {BytesMax} are allowed");
        }
        else if (Math.Abs(bytes - Bytes) >= StepBytes)
        {
            Volatile.Write(ref _reported, bytes);
            shared?.Update(_part!, bytes);
        }
    }

    private void End(string reason) => _end!(new CloseReason(CloseKind.MemoryFull, reason));
}
