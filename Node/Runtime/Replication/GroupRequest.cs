using Wetware.Core;

namespace Wetware.Host.Replication;

/// <summary>A permitted request to a machine of a group.</summary>
/// <param name="Group">The group.</param>
/// <param name="Kind">The kind.</param>
/// <param name="Bytes">The command or query.</param>
internal readonly record struct GroupRequest(GroupId Group, RequestKind Kind, ReadOnlyMemory<byte> Bytes = default)
{
    /// <summary>The longest wait, after which a client has to ask again.</summary>
    private const uint WaitMillisecondsMax = 60_000;

    /// <summary>What a wait is for, by the machine's number for it.</summary>
    public uint Subject { get; init; }

    public ulong Offset { get; init; }

    public uint WaitMilliseconds
    {
        get;
        init => field = Math.Min(value, WaitMillisecondsMax);
    }

    public TimeSpan Wait => TimeSpan.FromMilliseconds(WaitMilliseconds);
}
