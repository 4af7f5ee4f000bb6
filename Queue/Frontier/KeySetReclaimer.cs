namespace Wetware.Queue.Frontier;

/// <summary>
/// Frees the blocks of expired or deleted sets of dedupe keys, a few buckets at a time. These sets are no longer replicated state.
/// </summary>
internal sealed class KeySetReclaimer
{
    private readonly Queue<KeySet> _sets = new();

    /// <summary>The index of the next bucket to free, in the set at the head of the queue.</summary>
    private int _bucket;

    /// <summary>Takes a set, which must not be used afterwards.</summary>
    public void Add(KeySet set)
    {
        if (set.Count > 0)
        {
            _sets.Enqueue(set);
        }
    }

    /// <summary>Frees some buckets.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Run()
    {
        for (var left = Limits.FreedBucketsMax; left > 0 && _sets.TryPeek(out var set); left--)
        {
            set.Free(_bucket);
            if (++_bucket == set.BucketCount)
            {
                _sets.Dequeue();
                _bucket = 0;
            }
        }

        return _sets.Count > 0;
    }
}
