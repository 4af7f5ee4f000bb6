namespace Wetware.Host.Consensus.Reads;

/// <summary>
/// Counts the requests that read this replica's state without asking the leader: long polls and stale queries. While there are any, a
/// follower asks the leader not to delay new commit indexes. Safe for concurrent use, except for <see cref="Tick"/>.
/// </summary>
internal sealed class StateWaiters
{
    /// <summary>
    /// The number of ticks for which a finished request still counts as waiting, because its caller usually sends another one: five seconds
    /// by default.
    /// </summary>
    private const int LingerTicks = 100;

    private int _count;
    private int _linger;

    /// <summary>Whether requests are counted at all. Until this is set, <see cref="IsEmpty"/> assumes that some are waiting.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether no request is waiting now, and none has waited within the last <c>LingerTicks</c>.</summary>
    public bool IsEmpty => IsCounted && Volatile.Read(ref _count) == 0 && Volatile.Read(ref _linger) <= 0;

    public void Enter() => Interlocked.Increment(ref _count);

    public void Leave()
    {
        Volatile.Write(ref _linger, LingerTicks);
        Interlocked.Decrement(ref _count);
    }

    public void Tick()
    {
        if (Volatile.Read(ref _linger) > 0)
        {
            Interlocked.Decrement(ref _linger);
        }
    }
}
