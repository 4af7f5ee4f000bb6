using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>The fixed limits of a Raft group that data with a lifetime can fill, so that they bound a sustained rate.</summary>
internal static class StateLimits
{
    /// <summary>The limit of which the largest share is used. It looks at each queue and account, and allocates nothing.</summary>
    public static LimitUse Fullest(QueueState state)
    {
        var dedupeKeys = 0;
        for (var i = 0; i < state.Queues.All.Count; i++)
        {
            dedupeKeys = Math.Max(dedupeKeys, state.Queues.All[i].Keys?.Count ?? 0);
        }

        var (accountKeys, accountBytes) = state.Keys.MostOfAnyAccount();
        return new LimitUse("keys and idempotency records", state.Keys.Count, QueueLimits.KeyValuesMax)
            .Or(new("bytes of keys and idempotency records", state.Keys.Bytes, QueueLimits.KeyValueBytesTotalMax))
            .Or(new("keys and idempotency records of one account", accountKeys, QueueLimits.AccountKeysMax))
            .Or(new("bytes of keys and idempotency records of one account", accountBytes, QueueLimits.AccountKeyBytesMax))
            .Or(new("messages", state.Messages.Count, QueueLimits.MessagesMax))
            .Or(new("bytes of payloads", state.Payloads.BytesUsed, QueueLimits.PayloadBytesTotalMax))
            .Or(new("dedupe keys of one queue", dedupeKeys, QueueLimits.KeysMax));
    }
}
