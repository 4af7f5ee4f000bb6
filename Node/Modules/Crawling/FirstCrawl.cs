using System.Text;
using Wetware.Host.Services.Queues.Local;
using Wetware.Queue;

namespace Wetware.Host.Services.Crawling;

/// <summary>Notices that the cluster has, or has had, a crawl. Until then, a node needs no crawler.</summary>
/// <param name="replica">The local replica of group 1, the Raft group that every member has.</param>
internal sealed class FirstCrawl(ReplicatedQueues replica)
{
    private readonly TaskCompletionSource _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _key = Encoding.UTF8.GetBytes(CrawlNames.Last);
    private ulong _revision;
    private uint _lastQueue;

    public Task Seen => _seen.Task;

    /// <summary>Starts watching. Must be called on the Raft loop's thread.</summary>
    public void Watch()
    {
        replica.Observed += Observe;
        Observe(replica.Current);
    }

    private void Observe(QueueMachine state)
    {
        if (
            (state.Revision != _revision && MayHaveKey(state))
            || (state.LastQueue.Value != _lastQueue && state.Find(OldCrawls.Queue) != default)
        )
        {
            replica.Observed -= Observe;
            _seen.SetResult();
        }

        _revision = state.Revision;
        _lastQueue = state.LastQueue.Value;
    }

    private bool MayHaveKey(QueueMachine state)
    {
        try
        {
            return state.RevisionOf(_key) != 0;
        }
        catch (IOException)
        {
            // Start the crawler anyway. Its own queries report the read error.
            return true;
        }
    }
}
