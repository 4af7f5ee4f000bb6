namespace Wetware.Client;

/// <summary>
/// The bytes that a running handler may add to a cluster whose disk or memory is full: those that the ack of its message will free. It
/// flows with the handler's async calls. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A web host publishes orders, and its handler sends a small command for each. Both use one session, so a node cannot tell them apart. If
/// it refused both, no order would ever be acked, and the disk would stay full.
/// </remarks>
internal sealed class HandlerAllowance : IDisposable
{
    /// <summary>What a command is charged besides its data: about its entry in an index.</summary>
    private const int CommandBytes = 64;

    /// <summary>What a handler may add beyond its message's size, because a result's name and headers can be longer than a tiny message.</summary>
    private const int MarginBytes = 512;

    private static readonly AsyncLocal<HandlerAllowance?> s_current = new();

    private long _bytes;

    private HandlerAllowance(long bytes) => _bytes = bytes;

    /// <summary>The allowance of the calling handler; null outside a handler, and unless the cluster has lately refused its consumer.</summary>
    public static HandlerAllowance? Current => s_current.Value;

    public static HandlerAllowance Begin(long messageBytes, int messages = 1) =>
        s_current.Value = new(messageBytes + (messages * MarginBytes));

    /// <summary>Charges a command, and returns whether the allowance covers it.</summary>
    public bool TrySpend(long bytes) => Interlocked.Add(ref _bytes, -(bytes + CommandBytes)) >= 0;

    /// <summary>Ends the allowance, also for tasks that the handler has left running.</summary>
    public void Dispose()
    {
        Volatile.Write(ref _bytes, 0);
        s_current.Value = null;
    }
}
