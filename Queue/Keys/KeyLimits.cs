using Wetware.Protocol.Queues;

namespace Wetware.Queue.Keys;

/// <summary>Limits for the keys of a Raft group or an account.</summary>
/// <param name="Count">The maximum number of keys.</param>
/// <param name="Bytes">The maximum total bytes of the keys and their small (inline) values.</param>
internal readonly record struct KeyLimits(int Count, long Bytes)
{
    public static KeyLimits Account => new(QueueLimits.AccountKeysMax, QueueLimits.AccountKeyBytesMax);
}
