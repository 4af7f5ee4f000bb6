using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The resources that all crawls of a node share: memory for downloads, space in temporary files, the permit for decoding a large body, and
/// the number of concurrent visits (a visit fetches and processes one URL). When the memory is used up, one download at a time may exceed
/// the limit (it holds the overdraft), so that downloads cannot deadlock. Safe for concurrent use.
/// </summary>
internal sealed class CrawlBudget
{
    // The lock guards the waiters, the holder of the overdraft and the byte counts. Invariant: a download waits only while its bytes do not
    // fit and another download holds the overdraft.
    private readonly Lock _lock = new();
    private readonly List<(Download Download, int Bytes, TaskCompletionSource Granted)> _waiting = [];
    private readonly ChangeSignal _freed = new();
    private readonly Shares _memory = new();
    private readonly Shares _spilled = new();
    private Download? _overdraft;

    private int _visits;
    private int _partitions;

    /// <summary>The permit for decoding a large body. Accounts (the identities of clients) get it in round-robin order.</summary>
    public FairSemaphore<uint> Decoder { get; } = new(capacity: 1, holdersPerKey: 1);

    /// <summary>The number of running visits.</summary>
    public int Visits => Volatile.Read(ref _visits);

    /// <summary>The number of crawl partitions (subsets of a crawl's hosts) on which the node works.</summary>
    public int Partitions => Volatile.Read(ref _partitions);

    /// <summary>Completes the next time that a visit ends, or that the node stops working on a partition.</summary>
    public Task Freed => _freed.Next;

    public void AddVisits(int count) => Add(ref _visits, count);

    public void AddPartitions(int count) => Add(ref _partitions, count);

    /// <summary>Adds to the count of an account's bytes in temporary files. A negative number releases bytes.</summary>
    /// <returns>Whether both the total and the account's share are still within their limits.</returns>
    public bool AddSpilled(uint account, long bytes)
    {
        lock (_lock)
        {
            _spilled.Add(account, bytes);
            return _spilled.Fits(account, 0, Limits.SpilledBytesMax);
        }
    }

    /// <summary>
    /// Tries to charge further bytes to a download, without waiting and without taking the overdraft. A download that already holds the
    /// overdraft always succeeds.
    /// </summary>
    public bool TryGrow(Download download, int bytes)
    {
        lock (_lock)
        {
            return _overdraft == download || TryCharge(download, bytes);
        }
    }

    /// <summary>Returns a task that completes when a download may grow. To stop waiting for it, call <see cref="Withdraw"/>.</summary>
    public Task GrowAsync(Download download, int bytes)
    {
        lock (_lock)
        {
            if (TryGrant(download, bytes))
            {
                return Task.CompletedTask;
            }

            _waiting.Add((download, bytes, new(TaskCreationOptions.RunContinuationsAsynchronously)));
            return _waiting[^1].Granted.Task;
        }
    }

    public void Withdraw(Download download)
    {
        lock (_lock)
        {
            _waiting.RemoveAll(waiter => waiter.Download == download);
        }
    }

    /// <summary>Releases all memory of a download, and resumes the waiting downloads that then fit.</summary>
    public void Release(Download download)
    {
        lock (_lock)
        {
            _memory.Add(download.Account, -download.Bytes);
            download.Bytes = 0;
            _overdraft = _overdraft == download ? null : _overdraft;
            _waiting.RemoveAll(waiter => TryGrant(waiter.Download, waiter.Bytes) && waiter.Granted.TrySetResult());
        }
    }

    private void Add(ref int total, int count)
    {
        Invariant.Check(Interlocked.Add(ref total, count) >= 0);
        if (count < 0)
        {
            _freed.Raise();
        }
    }

    /// <summary>Charges the budget, or else takes the overdraft if it is free.</summary>
    private bool TryGrant(Download download, int bytes) =>
        _overdraft == download || TryCharge(download, bytes) || (_overdraft ??= download) == download;

    private bool TryCharge(Download download, int bytes)
    {
        // Large bodies may use only half of the budget, so that ordinary pages always have room.
        if (!_memory.Fits(download.Account, bytes, Limits.DownloadBytesMax / (download.Bytes + bytes > Limits.SmallBodyBytesMax ? 2 : 1)))
        {
            return false;
        }

        _memory.Add(download.Account, bytes);
        download.Bytes += bytes;
        return true;
    }

    /// <summary>The memory that one visit is charged for.</summary>
    internal sealed class Download(uint account)
    {
        public uint Account => account;

        /// <summary>The charged bytes. Only the budget changes this, under its lock.</summary>
        public long Bytes { get; set; }
    }

    /// <summary>
    /// The bytes in use, by account. One account can have three quarters of a limit; the node itself, which is account 0, can have all of
    /// it.
    /// </summary>
    private sealed class Shares
    {
        private readonly Dictionary<uint, long> _byAccount = [];
        private long _all;

        public bool Fits(uint account, long bytes, long limit) =>
            _all + bytes <= limit && (account == 0 || _byAccount.GetValueOrDefault(account) + bytes <= limit / 4 * 3);

        public void Add(uint account, long bytes)
        {
            _byAccount.Remove(account, out var own);
            _all += bytes;
            Invariant.Check(own + bytes >= 0);
            if (own + bytes > 0)
            {
                _byAccount.Add(account, own + bytes);
            }
        }
    }
}
