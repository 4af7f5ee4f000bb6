using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// One consumer's membership in the set of consumers of a partitioned queue. Each consumer has a key that expires unless it is renewed, and
/// watches the keys of all consumers. For a moment, consumers can disagree about which consumers are members of the set. That is harmless,
/// because a message has one lease at a time.
/// </summary>
internal sealed class ConsumerGroup : IAsyncDisposable
{
    /// <summary>How long a consumer that stops tries to tell the others. Then its key expires by itself.</summary>
    private static readonly TimeSpan s_leaveMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly KeyClient _keys;
    private readonly string _prefix;
    private readonly string _own;
    private readonly Lock _gate = new();
    private readonly SortedSet<string> _members = [with(StringComparer.Ordinal)];
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _expired = new(0);
    private readonly Task _work;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Whether the cluster was too full to store this consumer's key. Consuming frees space, so the consumer then takes all partitions.
    /// </summary>
    private bool _isRefused;

    /// <summary>Joins the consumers of a queue.</summary>
    public ConsumerGroup(KeyClient keys, string queue, TimeSpan timeToLive)
    {
        (_keys, _prefix) = (keys, $"consumers/{queue}/");
        _own = _prefix + Guid.CreateVersion7().ToString("N");
        _work = Task.WhenAll(ReportAsync(RenewAsync(timeToLive)), ReportAsync(WatchAsync()));
    }

    /// <summary>Returns the current state of the set of consumers.</summary>
    /// <returns>
    /// The index of this consumer among them, or -1; their number; and a task that ends with their next change, or fails with the reason
    /// why the membership has ended.
    /// </returns>
    public (int Place, int Count, Task Changed) Read()
    {
        lock (_gate)
        {
            var place = _members.ToList().IndexOf(_own);
            return place < 0 && _isRefused ? (0, 1, _changed.Task) : (place, _members.Count, _changed.Task);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _expired.Dispose();
        using var limit = new CancellationTokenSource(s_leaveMax);
        Task leaving = _keys.DeleteAsync(_own, null, limit.Token);
        await leaving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReportAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            lock (_gate)
            {
                _changed.TrySetException(failure);
            }
        }
    }

    private async Task RenewAsync(TimeSpan timeToLive)
    {
        while (true)
        {
            try
            {
                await _keys.PutAsync(_own, default, new PutOptions { TimeToLive = timeToLive }, _stop.Token).ConfigureAwait(false);
                SetRefused(false);
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
            {
                SetRefused(true);
            }
            catch (WetwareException failure) when (IncarnationException.HasCaused(failure))
            {
                continue;
            }

            await _expired.WaitAsync(timeToLive / 3, _stop.Token).ConfigureAwait(false);
        }
    }

    private void SetRefused(bool isRefused)
    {
        lock (_gate)
        {
            if (_isRefused != isRefused)
            {
                _isRefused = isRefused;
                Signal();
            }
        }
    }

    /// <summary>Wakes those who wait for a change of the members. Must be called under the lock.</summary>
    private void Signal()
    {
        if (_changed.TrySetResult())
        {
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private async Task WatchAsync()
    {
        for (var retry = new Retry(s_pause); ; )
        {
            try
            {
                await foreach (var change in _keys.FailingInOutages.WatchAsync(_prefix, 0, _stop.Token).ConfigureAwait(false))
                {
                    Apply(change);
                }
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                // Just retry. If there is no quorum for a long time, the renewal of the key reports that.
                await retry.DelayAsync(_stop.Token).ConfigureAwait(false);
            }
        }
    }

    private void Apply(KeyChange change)
    {
        lock (_gate)
        {
            var before = _members.Count;
            if (change.Kind == KeyChangeKind.Reset)
            {
                _members.Clear();
            }
            else if (change.Key.Length == _own.Length)
            {
                // Longer keys belong to another queue, whose name is this queue's name followed by a slash and more.
                _ = change.Kind == KeyChangeKind.Put ? _members.Add(change.Key) : _members.Remove(change.Key);
            }

            // This consumer's key is gone, and without it the consumer has no partitions. Write the key again now, not at the next renewal.
            if (change.Kind != KeyChangeKind.Put && change.Key == _own && _expired.CurrentCount == 0)
            {
                _expired.Release();
            }

            if (_members.Count != before)
            {
                Signal();
            }
        }
    }
}
