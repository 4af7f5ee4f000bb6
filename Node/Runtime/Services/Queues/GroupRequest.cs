using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>A permitted request to the queues of a group. The reply to a wait for a message has a byte if there is one.</summary>
/// <param name="Group">The group.</param>
/// <param name="Kind">The kind.</param>
/// <param name="Bytes">The command or query.</param>
internal readonly record struct GroupRequest(GroupId Group, RequestKind Kind, ReadOnlyMemory<byte> Bytes = default)
{
    /// <summary>
    /// The <see cref="Offset"/> of a wait for a message in a lane without a lease. A member before version 0.3.1 waits for any message.
    /// </summary>
    public const ulong IdleLane = 1;

    /// <summary>The longest wait for a message or a change, after which a client has to ask again.</summary>
    private const uint WaitMillisecondsMax = 60_000;

    /// <summary>The queue of a wait, as the group's machine knows it.</summary>
    public QueueId Queue { get; init; }

    public ulong Offset { get; init; }

    public uint WaitMilliseconds
    {
        get;
        init => field = Math.Min(value, WaitMillisecondsMax);
    }

    public TimeSpan Wait => TimeSpan.FromMilliseconds(WaitMilliseconds);

    /// <summary>The request with a copy of its query, which the loop can read after the caller has stopped waiting.</summary>
    public GroupRequest Detach() => Kind == RequestKind.Command ? this : this with { Bytes = Bytes.ToArray() };
}
