using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Digests;
using Wetware.Host.Platform.Net;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Startup;

/// <summary>
/// Replaces a log that is so damaged that the node cannot start, or whose state differs from that of the majority. If every Raft group has
/// a working majority without this node, the other members have every committed entry. Then the log is set aside, and the node joins as a
/// new member, which is bound by none of the old member's Raft votes or acknowledgements.
/// </summary>
/// <param name="options">The options of the node.</param>
/// <param name="folder">Its data folder.</param>
/// <param name="self">This node.</param>
/// <param name="membership">Knows the addresses of other nodes.</param>
/// <param name="pool">The connections to them.</param>
/// <param name="logger">The log.</param>
internal sealed class LogReplacement(
    RuntimeOptions options,
    DataFolder folder,
    PeerId self,
    MembershipLayer membership,
    PeerPool pool,
    ILogger logger
)
{
    /// <summary>
    /// The maximum number of damaged logs that are kept in a data folder. With more, the disk is failing, and further copies would only
    /// fill it.
    /// </summary>
    private const int KeptMax = 3;
    private const int AskedMax = 16;

    /// <summary>What a log with much data keeps free, in bytes: a segment for its parts, a step of compaction, and its commands.</summary>
    private const long ReserveBytes = 9L * Raft.Log.LogLimits.SegmentBytesDefault / 4;

    /// <summary>
    /// The timeout for asking another node for the list of groups. It is long, because that node waits for members that do not answer,
    /// including this node.
    /// </summary>
    private static readonly TimeSpan s_listing = TimeSpan.FromSeconds(15);

    private GroupId[] _needed = [];

    /// <summary>The file that tells the next start which group's replica differs from the majority.</summary>
    public DivergenceMarker Marker { get; } = new(folder, logger);

    /// <summary>Whether another log can be set aside: the data folder has fewer than <c>KeptMax</c> damaged logs.</summary>
    public bool HasRoom => folder.DamagedLogs.Length < KeptMax;

    /// <summary>Starts the consensus, with a new log if necessary.</summary>
    /// <exception cref="StorageException">The log is damaged, and may be the only copy. It stays in its place.</exception>
    public async Task<ConsensusLayer> StartAsync(Func<Task<ConsensusLayer>> start, CancellationToken cancellationToken)
    {
        try
        {
            if (Marker.Read() is not { } diverged)
            {
                return await start().ConfigureAwait(false);
            }

            var what = $"the replica of group {diverged} differs from the majority";
            if (!HasRoom || !await DoOthersWorkAsync(what, cancellationToken).ConfigureAwait(false))
            {
                // Keep the log and start with it. Only the state has diverged, and the cluster may need this node's vote and log entries.
                var kept = await start().ConfigureAwait(false);
                kept.Loop.Find(diverged)?.Mismatch = new(
                    DigestState.Diverged,
                    new(ConditionKind.DigestMismatch, new(diverged), $"digest mismatch: {what}, so it serves no data until it is repaired")
                    {
                        Severity = ConditionSeverity.Critical,
                        Replica = kept.Self.Node,
                    }
                );
                return kept;
            }
        }
        catch (Exception failure) when (ConsensusStore.DamageIn(failure) is { } damage)
        {
            var what = $"log {folder.LogFolder}: {damage.Message}";
            if (!HasRoom)
            {
                throw new StorageException(
                    $"{what}; {KeptMax} logs were damaged before: replace the disk, or move the folders log.damaged-* away",
                    failure
                );
            }

            if (!await DoOthersWorkAsync(what, cancellationToken).ConfigureAwait(false))
            {
                var advice =
                    _needed.Length == 0
                        ? QuorumAdvice.LostLog
                        : $"keep the folder: group {_needed[0]} has no majority without this node. Start its other voters "
                            + "('ww group ls'), and then this node. If they are lost, use 'ww recover --with'";
                throw new StorageException($"{what}; {advice}", failure);
            }
        }

        SetLogAside();
        var consensus = await start().ConfigureAwait(false);
        Invariant.Check(consensus.IsFresh);
        return consensus;
    }

    /// <summary>
    /// Keeps the damaged log only if its replacement fits beside it. Otherwise the node could never catch up. The empty folder stays,
    /// because it says that this node was a member, and counts towards <see cref="KeptMax"/>.
    /// </summary>
    private void SetLogAside()
    {
        var kept = new DirectoryInfo(folder.SetLogAside(pool.Time.GetUtcNow()));
        Array.ForEach(kept.GetFiles(Raft.Log.Files.Ballast.Prefix + "*"), static file => file.Delete());
        var files = kept.GetFiles();
        var needed = files.Sum(static file => file.Length) + ReserveBytes;
        if (folder.MeasureSpace() is var (free, _) && free < needed)
        {
            Log.LogDiscarded(logger, needed >> 20, free >> 20, kept.FullName);
            Array.ForEach(files, static file => file.Delete());
        }
        else
        {
            Log.LogSetAside(logger, kept.FullName);
        }
    }

    private async Task<bool> DoOthersWorkAsync(string damage, CancellationToken cancellationToken)
    {
        if (!membership.Known.Any() && options.Discover.Count == 0)
        {
            return false;
        }

        Log.LogDamaged(logger, damage, options.JoinTimeout.TotalSeconds);

        // Trust a leader only if it is seen in the same term twice, four election timeouts apart: a leader without a majority steps down
        // within two timeouts, and its followers notice that within two more.
        var retry = new Retry(options.RaftTick * options.ElectionTicks * 4, options.Clock ?? pool.Time)
        {
            Timeout = options.JoinTimeout,
            HasJitter = false,
        };
        var before = 0UL;
        do
        {
            var (term, node) = await FindLedTermAsync(cancellationToken).ConfigureAwait(false);
            if (term != 0 && term == before && await IsSpareAsync(node, cancellationToken).ConfigureAwait(false))
            {
                return true;
            }

            before = term;
            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        } while (!retry.HasExpired);

        return false;
    }

    /// <summary>Asks a node whether every Raft group of this node, other than group 1, has a running majority without this node.</summary>
    private async Task<bool> IsSpareAsync(Multiaddr node, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_listing, pool.Time);
        try
        {
            var groups = await pool.AskAsync(node, remote => new WetwareSession(remote.Session).Groups.ListAsync(limit.Token), limit.Token)
                .ConfigureAwait(false);
            _needed = [.. groups.Skip(1).Where(IsNeededBy).Select(static group => group.Id)];
            return _needed.Length == 0;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    private bool IsNeededBy(GroupInfo group) =>
        group.Voters.Union(group.Wanted).Any(voter => MemberInfo.IsOf(voter, self))
        && group.Voters.Except(group.Down).Count() <= group.Voters.Length / 2;

    /// <summary>
    /// Finds another node that is up to date and has a leader other than this node. Returns the highest term of such a node, and its
    /// address; a zero term if there is none.
    /// </summary>
    private async Task<(ulong Term, Multiaddr Node)> FindLedTermAsync(CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(options.DialTimeout, pool.Time);
        var asked = membership.Known.Distinct().Shuffle().Take(AskedMax).Select(address => AskAsync(address, limit.Token));
        return (await Task.WhenAll(asked).ConfigureAwait(false)).DefaultIfEmpty().MaxBy(static found => found.Term);
    }

    private async Task<(ulong Term, Multiaddr Node)> AskAsync(Multiaddr address, CancellationToken limit)
    {
        var groups = await PeerStatus.AskAsync(pool, address, limit).ConfigureAwait(false);
        return (groups is [{ IsReady: true } status, ..] && !MemberInfo.IsOf(status.Leader, self) ? status.Term.Value : 0, address);
    }
}
