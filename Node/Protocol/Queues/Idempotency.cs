namespace Wetware.Protocol.Queues;

/// <summary>The idempotency key of a command. See <c>Idempotent</c> in <c>queue.capnp</c> for the fields.</summary>
internal sealed record Idempotency(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Request)
{
    public const int HashBytes = 16;

    /// <summary>Room for the ticket of a lock. A command with a larger note is malformed.</summary>
    public const int NoteBytesMax = 2 << 10;

    /// <summary>As long as the longest lease. A command with a longer one is malformed.</summary>
    public static TimeSpan LifetimeMax => TimeSpan.FromDays(1);

    public ReadOnlyMemory<byte> Note { get; init; }

    public TimeSpan Lifetime { get; init; } = TimeSpan.FromHours(1);

    public ulong Replaces { get; init; }

    public IReadOnlyList<int> Provisional { get; init; } = [];

    public uint Queue { get; init; }
}
