using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Membership;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Finds the pinned blobs that no running node holds. Only a blob's holders check its copies, so they cannot report the loss of the last.
/// </summary>
/// <param name="pins">This replica's keys of the pins.</param>
/// <param name="first">Group 1, whose leader does the audit.</param>
/// <param name="holdings">Asks the nodes what they hold.</param>
/// <param name="hosts">The running nodes.</param>
/// <param name="time">The node's clock.</param>
internal sealed class PinAudit(ReservedKeys pins, RaftGroup first, HoldingsReader holdings, IHosts hosts, TimeProvider time)
{
    public const string Name = "the last copies of blobs";
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(Services.Blobs.Limits.RoundSeconds);

    // A new pin precedes its copies, and a holder may just be restarting.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private Dictionary<Cid, long> _unseenSince = [];

    /// <summary>Runs one round. Returns whether another is needed. A follower needs one, because it may become the leader.</summary>
    /// <exception cref="WetwareException">A blob is missing.</exception>
    public async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        if (!first.Topology.IsLeader)
        {
            _unseenSince.Clear();
            return true;
        }

        var pinned = (await pins.ListAsync("").WaitAsync(stop).ConfigureAwait(false)).ConvertAll(static entry => Pin.Read(entry).Cid);
        var unseen = pinned.ToHashSet();
        var silent = 0;
        foreach (var node in hosts.List().OrderBy(node => node != hosts.Self).TakeWhile(_ => unseen.Count > 0))
        {
            var answer = await holdings.AskAsync(node, stop).ConfigureAwait(false);
            unseen.ExceptWith(answer?.Blobs ?? []);
            silent += answer is null ? 1 : 0;
        }

        var now = time.GetTimestamp();
        _unseenSince = unseen.ToDictionary(static blob => blob, blob => _unseenSince.GetValueOrDefault(blob, now));
        var missing = pinned.FindAll(blob => unseen.Contains(blob) && time.GetElapsedTime(_unseenSince[blob], now) >= s_patience);
        if (missing.Count == 0)
        {
            return pinned.Count > 0;
        }

        var blobs = $"{missing.Count} pinned blobs, such as {missing[0]}";
        throw new WetwareException(
            silent > 0
                ? $"the copies of {blobs}, are unchecked, because {silent} nodes do not say what they hold"
                : $"no running node holds {blobs}; start a former holder with its data folder, put them again, or run 'ww blob rm'"
        );
    }
}
