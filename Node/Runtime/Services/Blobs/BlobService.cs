using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Platform;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Protocol;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// The service for blobs: content-addressed files. Every node has it, because every node stores copies of pinned blobs and makes backups. A
/// node that stores no blobs opens its store only at the first use.
/// </summary>
internal sealed class BlobService : ISessionService, IAsyncDisposable
{
    private readonly Lazy<Store> _store;
    private readonly IHosts _hosts;

    // Expires two seconds after the node's start.
    private readonly Retry _sinceStart;

    /// <param name="env">The environment of the node.</param>
    /// <param name="keys">The reserved keys that store the pins, one for each pinned blob.</param>
    /// <param name="pinKeys">Holds the one reserved key on which concurrent additions of pins conflict.</param>
    /// <param name="hosts">The nodes of the cluster.</param>
    public BlobService(NodeEnvironment env, ReservedKeys keys, ReservedKeys pinKeys, IHosts hosts)
    {
        _hosts = hosts;
        _sinceStart = new(TimeSpan.FromMilliseconds(50), env.Time) { Timeout = TimeSpan.FromSeconds(2), HasJitter = false };
        _store = new(() =>
        {
            var blocks = new BlockFolder(env.Folder.BlobFolder, env.Options.BlobBytesMax);
            var pins = new PinStore(keys, pinKeys, blocks.BytesMax);
            var exchange = new BlockExchange(blocks, hosts, env.Time);
            var keeper = new PinKeeper(pins, blocks, exchange, hosts, env.Jobs) { ProgramHeld = root => ProgramHeld?.Invoke(root) };
            return new(blocks, pins, exchange, keeper, new(Limits.PinCallsMax, holdersPerKey: 1));
        });
        if (env.Folder.HasBlobs)
        {
            // Open the store at once: the copies of stored blobs must be checked and repaired even if no call comes.
            _ = _store.Value;
        }
    }

    /// <inheritdoc cref="PinKeeper.ProgramHeld"/>
    public event Action<Cid>? ProgramHeld;

    public string Name => ServiceNames.Blobs;

    public BlockExchange Exchange => _store.Value.Exchange;

    public PinStore Pins => _store.Value.Pins;

    public PinKeeper Keeper => _store.Value.Keeper;

    /// <summary>Returns the folder of blocks; null if the store is not open, in which case the node has no blocks.</summary>
    public BlockFolder? FindBlocks() => _store.IsValueCreated ? _store.Value.Blocks : null;

    /// <summary>Hands the blobs of this stopping node over, and warns of those that no other node takes.</summary>
    /// <remarks>
    /// After a start, gossip needs a moment to introduce this node and the others to each other. So the handover is repeated while the node
    /// is new, and while its routing table is empty although a leader proves that other voters run.
    /// </remarks>
    /// <param name="logger">Gets the warning.</param>
    /// <param name="readStatus">Reads the status of group 1.</param>
    /// <param name="limit">Ends the handover.</param>
    public async Task HandOverAsync(ILogger logger, Func<GroupStatus> readStatus, CancellationToken limit)
    {
        var (count, cause) = await Keeper.HandOverAsync(TryAgainAsync, limit).ConfigureAwait(false);
        if (count > 0 && (cause is not null || HasOtherMembers(readStatus())))
        {
            Log.BlobsLeft(logger, count, cause ?? "it reaches no other member");
        }

        static bool HasOtherMembers(GroupStatus status) => status.Voters.Length + status.Learners.Length > 1;

        async Task<bool> TryAgainAsync()
        {
            var status = readStatus();
            var isNew = !_sinceStart.HasExpired && HasOtherMembers(status);
            var missesOthers = _hosts.List().Count == 1 && status.Voters.Length > 1 && status.Leader != NodeId.None;
            if (!isNew && !missesOthers)
            {
                return false;
            }

            await _sinceStart.DelayAsync(limit).ConfigureAwait(false);
            return true;
        }
    }

    public SessionPart Open(SessionContext session) =>
        new(
            new LazyServer(() => new BlobsServer(_store.Value.Blocks, Exchange, _store.Value.Keeper, _store.Value.PinCalls, session.Rights))
        );

    public async ValueTask DisposeAsync()
    {
        // Create and close the store even if it was never used, so that a late call cannot open it and write.
        await _store.Value.Keeper.DisposeAsync().ConfigureAwait(false);
        _store.Value.Blocks.Close();
    }

    private sealed record Store(
        BlockFolder Blocks,
        PinStore Pins,
        BlockExchange Exchange,
        PinKeeper Keeper,
        FairSemaphore<PeerId> PinCalls
    );
}
