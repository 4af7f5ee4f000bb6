using Wetware.Core;

namespace Wetware.Host.Replication;

/// <summary>
/// A request to the queues and keys of a group, or to its application's state machine. The caller's rights have already been checked.
/// </summary>
/// <param name="Group">The group.</param>
/// <param name="Kind">The kind.</param>
/// <param name="Bytes">The command or query.</param>
internal readonly record struct GroupRequest(GroupId Group, RequestKind Kind, ReadOnlyMemory<byte> Bytes = default)
{
    /// <summary>The longest wait of a long poll. A longer wait is shortened to this, and the client then has to ask again.</summary>
    private const uint WaitMillisecondsMax = 60_000;

    /// <summary>The id of the object that a long poll waits on, such as a queue.</summary>
    public uint Subject { get; init; }

    /// <summary>For <c>RequestKind.AwaitOffset</c>: the offset in the queue that the request waits for.</summary>
    public ulong Offset { get; init; }

    /// <summary>
    /// In a wait for a ready message: whether to wait for a message in a lane (a separately scheduled part of a queue, such as one host's
    /// URLs in a crawl) that has no leased message. This flag is stored in <see cref="Offset"/>.
    /// </summary>
    public bool WantsIdleLane
    {
        get => Offset == 1;
        init => Offset = value ? 1UL : 0;
    }

    /// <summary>Whether a long poll waits at the leader if it can; see <see cref="LeaderPolls"/>. This flag is not relayed.</summary>
    public bool PrefersLeader { get; init; }

    public uint WaitMilliseconds
    {
        get;
        init => field = Math.Min(value, WaitMillisecondsMax);
    }

    public TimeSpan Wait => TimeSpan.FromMilliseconds(WaitMilliseconds);
}
