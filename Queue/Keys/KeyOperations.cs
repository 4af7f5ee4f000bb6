using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Keys;

/// <summary>
/// The operations of transactions on keys. Like those on queues, they are checked first and performed in a second pass. Checking an
/// operation removes the key that it names, if that key has expired.
/// </summary>
/// <param name="state">The state.</param>
/// <param name="share">The limits on the keys of one account.</param>
internal sealed class KeyOperations(QueueState state, KeyLimits share)
{
    private int _added;
    private uint _account;

    /// <summary>The bytes that the checked operations add to the leaves of the key tree: names and small values.</summary>
    public long BytesAdded { get; private set; }

    /// <summary>The bytes of large values that the checked operations add to the payload store.</summary>
    public long LargeBytesAdded { get; private set; }

    /// <param name="account">The account that gave the command; 0 for the cluster itself.</param>
    public void Begin(uint account) => (_added, BytesAdded, LargeBytesAdded, _account) = (0, 0, 0, account);

    public QueueStatus CheckExpect(ReadOnlySpan<byte> key, ulong revision)
    {
        if (!IsKey(key))
        {
            return QueueStatus.Malformed;
        }

        state.Keys.Expire(key, state.Clock);
        return state.Keys.Find(key).Revision == revision ? QueueStatus.Ok : QueueStatus.KeyChanged;
    }

    public QueueStatus CheckPut(ReadOnlySpan<byte> key, int valueLength, ulong timeToLive)
    {
        if (!IsKey(key) || valueLength > QueueLimits.ValueBytesMax || timeToLive > QueueLimits.TimeToLiveMillisecondsMax)
        {
            return QueueStatus.Malformed;
        }

        // Each put with a time to live first removes one expired key. So clients cannot create such keys faster than they are removed.
        state.Keys.Expire(state.Clock, most: timeToLive > 0 ? 1 : 0);
        state.Keys.Expire(key, state.Clock);
        var old = state.Keys.Find(key);
        if (!old.Exists)
        {
            _added++;
            if (state.Keys.Count + _added > QueueLimits.KeyValuesMax)
            {
                return QueueStatus.Full;
            }

            if (_account != 0 && state.Keys.CountOf(_account) + _added > share.Count)
            {
                return QueueStatus.AccountFull;
            }
        }

        // The old value is freed only afterwards, so there must be room for both.
        var large = LargeValues.Takes(key, valueLength) ? valueLength : 0;
        BytesAdded += key.Length + valueLength - large;
        LargeBytesAdded += large;
        var owner = old.Exists ? old.Record.Account : _account;
        return owner != 0 && state.Keys.BytesOf(owner) + BytesAdded > share.Bytes ? QueueStatus.AccountFull : QueueStatus.Ok;
    }

    public QueueStatus CheckDelete(ReadOnlySpan<byte> key)
    {
        state.Keys.Expire(key, state.Clock);
        return IsKey(key) ? QueueStatus.Ok : QueueStatus.Malformed;
    }

    public OperationOutcome Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong timeToLive, out ulong revision)
    {
        state.Keys.Put(key, value, timeToLive == 0 ? 0 : state.Clock + timeToLive, _account);
        revision = state.Keys.Revision;
        Invariant.Check(revision > 0);
        return OperationOutcome.Done;
    }

    public OperationOutcome Delete(ReadOnlySpan<byte> key, out ulong revision)
    {
        var isDeleted = state.Keys.Delete(key);
        revision = isDeleted ? state.Keys.Revision : 0;
        return isDeleted ? OperationOutcome.Done : OperationOutcome.Absent;
    }

    private static bool IsKey(ReadOnlySpan<byte> key) => key.Length is > 0 and <= QueueLimits.KeyNameBytesMax;
}
