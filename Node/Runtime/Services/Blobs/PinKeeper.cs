using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Sessions;
using Wetware.Protocol.Blobs;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// Keeps pinned blobs on enough nodes. The pins are replicated keys. In periodic rounds, each holder (a node that stores the blob) asks the
/// nodes, in rendezvous-hash order (their rank), to store it too, until enough of them do. A holder drops its copy only if enough
/// higher-ranked nodes have one, so the top-ranked holders never drop theirs. Safe for concurrent use.
/// </summary>
internal sealed class PinKeeper : IAsyncDisposable
{
    private readonly PinStore _book;
    private readonly BlockFolder _folder;
    private readonly BlockExchange _exchange;
    private readonly IHosts _hosts;
    private readonly BackgroundJob _job;

    // Makes the reading of a pin and the change of the folder one step, so that a late removal cannot undo a new pin.
    private readonly SemaphoreSlim _mutex = new(1);

    // A node copies a blob for one caller at a time. The first node to hold a new blob asks the others for their copies at once, and would
    // otherwise make them fetch and sync all blocks a second time.
    private readonly FairSemaphore<Cid> _copies = new(long.MaxValue, holdersPerKey: 1);

    private volatile bool _isStopping;

    public PinKeeper(PinStore book, BlockFolder folder, BlockExchange exchange, IHosts hosts, JobSupervisor jobs)
    {
        _book = book;
        _folder = folder;
        _exchange = exchange;
        _hosts = hosts;
        _job = new BackgroundJob("pinned blobs", TimeSpan.FromSeconds(Limits.RoundSeconds), RoundAsync, jobs);
        if (folder.Exists)
        {
            _job.Wake();
        }
    }

    /// <summary>Called when this node has stored a blob whose first bytes are those of a WebAssembly module.</summary>
    public required Action<Cid> ProgramHeld { get; init; }

    public Task<List<Pin>> ListAsync() => _book.ListAsync();

    /// <inheritdoc cref="PinStore.CheckRemoveAsync"/>
    public Task<(Pin? Pin, bool Stays)> CheckRemoveAsync(Cid root, SessionRights rights) => _book.CheckRemoveAsync(root, rights);

    /// <summary>Pins a blob, and copies it to other nodes. Returns the number of nodes that store it.</summary>
    public async Task<int> PinAsync(Cid root, int replicas, SessionRights rights, CancellationToken cancellationToken)
    {
        Invariant.Check(replicas is > 0 and <= Limits.ReplicasMax);
        var size = await _exchange.SizeAsync(root, cancellationToken).ConfigureAwait(false);
        var old = await _book.AddAsync(root, size, replicas, rights, _exchange.Rank(root).Length, cancellationToken).ConfigureAwait(false);

        // From here on the caller cannot cancel, because only holders repair a blob's copies. A pin that no node holds would stay that way.
        var (holders, failure) = await SpreadAsync(root, replicas, CancellationToken.None).ConfigureAwait(false);
        if (holders.Count == 0 && old is null)
        {
            await _book.RemoveAsync(root, rights, CancellationToken.None).ConfigureAwait(false);
        }

        return holders.Count > 0 ? holders.Count : throw failure!;
    }

    /// <summary>
    /// Removes the account's pin, and tells all nodes to drop the blob unless it is still pinned. A node that does not answer drops it in
    /// its next round. Returns whether the blob was pinned.
    /// </summary>
    public async Task<bool> RemoveAsync(Cid root, SessionRights rights, CancellationToken cancellationToken)
    {
        var wasPinned = await _book.RemoveAsync(root, rights, cancellationToken).ConfigureAwait(false) is not null;
        if (!wasPinned && !rights.IsOperator)
        {
            // Only an operator may delete an unpinned blob: its blocks may belong to another account's upload.
            return false;
        }

        await Parallel
            .ForEachAsync(_hosts.List(), cancellationToken, (peer, stop) => new ValueTask(AskAsync(peer, root, isRemoved: true, stop)))
            .ConfigureAwait(false);
        return wasPinned;
    }

    /// <summary>Makes this node hold a pinned blob for another node, or drop a removed one.</summary>
    /// <remarks>
    /// A stopping node does not count as a holder. Otherwise, two holders that stop together would each rely on the other's copy.
    /// </remarks>
    public async Task SettleAsync(Cid root, bool isRemoved, CancellationToken cancellationToken)
    {
        if (isRemoved || !_isStopping)
        {
            await SettleOwnAsync(root, isRemoved, cancellationToken).ConfigureAwait(false);
        }

        // A handover that began during the copy may have missed this blob.
        if (!isRemoved && _isStopping)
        {
            throw new WetwareException(FailureReason.Unavailable, "the node is stopping");
        }
    }

    /// <summary>
    /// Makes sure that a node which stays holds each blob of this stopping node. Returns how many blobs may lack one, and why. The cause
    /// is null if there was no other node to ask.
    /// </summary>
    /// <remarks>
    /// Say a deployment replaces all three holders between two rounds. No round would ever copy the blob to their successors. One copy is
    /// enough, because its holder restores the others.
    /// </remarks>
    /// <param name="tryAgain">Called while blobs remain. Waits for another attempt, or returns false.</param>
    /// <param name="limit">Ends the handover.</param>
    public async Task<(int Count, string? Cause)> HandOverAsync(Func<Task<bool>> tryAgain, CancellationToken limit)
    {
        _isStopping = true;
        var left = await Task.Run(() => _folder.Roots.ToHashSet(), limit).WaitAsync(limit).ConfigureAwait(false);
        string? cause = null;
        try
        {
            do
            {
                var unavailable = new Dictionary<PeerId, WetwareException>();
                foreach (var root in left.ToArray())
                {
                    var (isDone, refusal) = await PassOnAsync(root, unavailable, limit).WaitAsync(limit).ConfigureAwait(false);
                    cause = refusal ?? cause;
                    if (isDone)
                    {
                        left.Remove(root);
                    }
                }
            } while (left.Count > 0 && await tryAgain().ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            cause = "the timeout of the stop has ended the handover";
        }

        return (left.Count, cause);
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    /// <summary>Asks the other nodes in turn to hold a blob. It is done if one does, or if it is no longer pinned.</summary>
    /// <param name="root">The blob.</param>
    /// <param name="unavailable">The nodes that can take no blob at all. They are asked once, so that not every blob waits for them.</param>
    /// <param name="limit">Ends the handover.</param>
    private async Task<(bool IsDone, string? Refusal)> PassOnAsync(
        Cid root,
        Dictionary<PeerId, WetwareException> unavailable,
        CancellationToken limit
    )
    {
        string? refusal = null;
        foreach (var peer in _exchange.Rank(root).Where(peer => peer != _hosts.Self))
        {
            var failure = unavailable.GetValueOrDefault(peer) ?? await AskAsync(peer, root, isRemoved: false, limit).ConfigureAwait(false);

            // A node reports NotFound if the blob is no longer pinned, but also if it could not fetch a block.
            if (failure is null || (failure.Reason == FailureReason.NotFound && await IsUnpinnedAsync(root).ConfigureAwait(false)))
            {
                return (true, null);
            }

            refusal = $"node {NodeName.Of(peer)} did not take one: {failure.Message}";
            if (failure.Reason is not (FailureReason.NotFound or FailureReason.Exhausted))
            {
                unavailable[peer] = failure;
            }
        }

        return (false, refusal);
    }

    /// <summary>False if the blob is pinned, or if its pin cannot be read.</summary>
    private async Task<bool> IsUnpinnedAsync(Cid root)
    {
        try
        {
            return await _book.FindAsync(root).ConfigureAwait(false) is null;
        }
        catch (WetwareException)
        {
            return false;
        }
    }

    private async Task SettleOwnAsync(Cid root, bool isRemoved, CancellationToken cancellationToken)
    {
        if (isRemoved)
        {
            await DropAsync(root, static pin => pin is null, cancellationToken).ConfigureAwait(false);
            return;
        }

        await _copies.AcquireAsync(root, weight: 1, cancellationToken).ConfigureAwait(false);
        try
        {
            await HoldAsync(root, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _copies.Release(root);
        }
    }

    private async Task HoldAsync(Cid root, CancellationToken cancellationToken)
    {
        if (await RunExclusiveAsync(() => Task.FromResult(_folder.Holds(root)), cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        var pin = await _book.FindAsync(root).ConfigureAwait(false)
            ?? throw new WetwareException(FailureReason.NotFound, $"{root} is not pinned");
        await (
            pin.Size <= _folder.BytesMax ? _exchange.CopyAsync(root, Stream.Null, cancellationToken) : throw _folder.Full()
        ).ConfigureAwait(false);
        await Task
            .Factory.StartNew(() => _folder.Hold(root), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .ConfigureAwait(false);
        _job.Wake();
        if (FirstBlock(root).AsSpan().StartsWith("\0asm"u8))
        {
            ProgramHeld(root);
        }
    }

    private byte[]? FirstBlock(Cid cid) =>
        _folder.Read(cid) is var block && cid.IsTree && block is not null ? FirstBlock(TreeBlock.Decode(block)[0].Cid) : block;

    private async Task<bool> RoundAsync(CancellationToken stop)
    {
        var roots = _folder.Roots;
        var pins = roots.Length == 0 ? [] : (await ListAsync().ConfigureAwait(false)).ToDictionary(static pin => pin.Cid);
        string? trouble = null;
        foreach (var root in roots)
        {
            var replicas = pins.GetValueOrDefault(root)?.Replicas ?? 0;
            var (holders, failure) = await SpreadAsync(root, replicas, stop).ConfigureAwait(false);
            if (holders.Count == replicas && !holders.Contains(_hosts.Self))
            {
                await DropAsync(root, pin => (pin?.Replicas ?? 0) <= replicas, stop).ConfigureAwait(false);
            }
            else if (holders.Count < replicas && failure is not null)
            {
                trouble = $"{root} has {holders.Count} of {replicas} copies: {failure.Message}";
            }
        }

        return trouble is null ? roots.Length > 0 : throw new WetwareException(trouble);
    }

    /// <summary>Asks the nodes to hold a blob, in the order of their rank, until enough of them do.</summary>
    public async Task<(List<PeerId> Holders, WetwareException? Failure)> SpreadAsync(Cid root, int replicas, CancellationToken stop)
    {
        var holders = new List<PeerId>();
        var failure = default(WetwareException);
        for (var rest = _exchange.Rank(root); holders.Count < replicas && rest.Length > 0; )
        {
            var asked = rest[..Math.Min(replicas - holders.Count, rest.Length)];
            var failures = await Task.WhenAll(asked.Select(peer => AskAsync(peer, root, isRemoved: false, stop))).ConfigureAwait(false);
            holders.AddRange(asked.Where((_, i) => failures[i] is null));
            failure ??= Array.Find(failures, static each => each is not null);
            rest = rest[asked.Length..];
        }

        Invariant.Check(holders.Count <= replicas);
        return (holders, failure);
    }

    /// <summary>
    /// Asks a node to store or drop a blob. Returns the failure; null on success. If the node falls silent, the loss of its connection ends
    /// the wait.
    /// </summary>
    private async Task<WetwareException?> AskAsync(PeerId peer, Cid root, bool isRemoved, CancellationToken stop)
    {
        try
        {
            if (peer == _hosts.Self)
            {
                await SettleOwnAsync(root, isRemoved, stop).ConfigureAwait(false);
                return null;
            }

            using var answer = (await _hosts.ConnectAsync(peer).ConfigureAwait(false)).Session.Wire.Blobs.Settle(
                root.Span,
                isRemoved,
                stop
            );
            await answer.ConfigureAwait(false);
            return null;
        }
        catch (WetwareException failure)
        {
            return failure;
        }
    }

    private Task<bool> DropAsync(Cid root, Func<Pin?, bool> isSpare, CancellationToken stop) =>
        RunExclusiveAsync(
            async () =>
            {
                var drops = isSpare(await _book.FindAsync(root).ConfigureAwait(false));
                await (drops ? Task.Run(() => _folder.Drop(root), stop) : Task.CompletedTask).ConfigureAwait(false);
                return drops;
            },
            stop
        );

    private async Task<bool> RunExclusiveAsync(Func<Task<bool>> step, CancellationToken stop)
    {
        await _mutex.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            return await Task.Run(step, stop).ConfigureAwait(false);
        }
        finally
        {
            _mutex.Release();
        }
    }
}
