using Wetware.Protocol.Queues;

namespace Wetware.Queue.Keys;

/// <summary>Limits for the keys of a group or an account.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Bytes">Their bytes with their small values.</param>
internal readonly record struct KeyLimits(int Count, long Bytes)
{
    public static KeyLimits Account => new(QueueLimits.AccountKeysMax, QueueLimits.AccountKeyBytesMax);
}
