using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// The pins of the cluster, with their owners. An account that is not an operator can use at most three quarters of the pins and of the
/// storage. Safe for concurrent use.
/// </summary>
/// <param name="keys">A key for each pin.</param>
/// <param name="version">
/// Holds one key, which every change writes unless it deletes a pin. Concurrent changes through different nodes conflict on that key, so
/// they cannot together exceed an account's share.
/// </param>
/// <param name="nodeBytes">This node's capacity for blobs, in bytes. All nodes are assumed to have the same.</param>
internal sealed class PinStore(ReservedKeys keys, ReservedKeys version, long nodeBytes)
{
    public const string VersionService = "pins";
    public const string VersionKey = "";

    // Serializes the changes on this node. Concurrent ones would only conflict and retry.
    private readonly FairSemaphore<PeerId> _writer = new(capacity: 1, holdersPerKey: 1);

    public async Task<List<Pin>> ListAsync() => (await keys.ListAsync("").ConfigureAwait(false)).ConvertAll(Pin.Read);

    public async Task<Pin?> FindAsync(Cid root) =>
        await keys.GetAsync(root.ToString()).ConfigureAwait(false) is { } entry ? Pin.Read(entry) : null;

    /// <summary>Adds an account as an owner of a pin. If it is an operator, its replica count replaces that of all owners.</summary>
    /// <returns>The pin before; null if there was none.</returns>
    public Task<Pin?> AddAsync(Cid root, long size, int replicas, SessionRights rights, int nodes, CancellationToken cancellationToken) =>
        ChangeAsync(
            root,
            rights,
            async old =>
            {
                var owners = old?.Owners.ToDictionary(pair => pair.Key, pair => rights.IsOperator ? replicas : pair.Value) ?? [];
                if (old is null || !rights.IsOperator || owners.Count < Limits.OwnersMax)
                {
                    owners[Pin.OwnerOf(rights.Account)] = replicas;
                }

                var pin = new Pin(root, size, owners);
                Require(owners.Count, ExceededLimit.Of(Limits.OwnersMax), $"{root} already has {Limits.OwnersMax} owners");
                Check([.. (await ListAsync().ConfigureAwait(false)).Where(other => other.Cid != root), pin], rights, nodes);
                return pin;
            },
            cancellationToken
        );

    /// <summary>
    /// Removes an account as an owner of a pin. If it is an operator, all owners are removed. Returns the pin before; null if there was
    /// none.
    /// </summary>
    /// <exception cref="WetwareException">Only others have pinned the blob.</exception>
    public Task<Pin?> RemoveAsync(Cid root, SessionRights rights, CancellationToken cancellationToken) =>
        ChangeAsync(root, rights, old => Task.FromResult(Unpin(old, rights)), cancellationToken);

    /// <summary>
    /// Returns a pin, and whether the blob would stay pinned by other owners after <see cref="RemoveAsync"/>. It changes nothing, but fails
    /// like that method.
    /// </summary>
    public async Task<(Pin? Pin, bool Stays)> CheckRemoveAsync(Cid root, SessionRights rights)
    {
        var pin = await FindAsync(root).ConfigureAwait(false);
        return (pin, Unpin(pin is null ? null : pin with { Owners = [with(pin.Owners)] }, rights) is { Owners.Count: > 0 });
    }

    /// <summary>
    /// Returns two operations for a blob that is pinned as a program's module: one checks that the pin is unchanged, and one removes the
    /// programs' account from its owners. Null if the blob has no such pin.
    /// </summary>
    public async Task<(QueueOperation Expect, QueueOperation Release)?> FindModuleAsync(Cid root)
    {
        if (await keys.GetAsync(root.ToString()).ConfigureAwait(false) is not { } entry || Pin.Read(entry) is not { IsModule: true } pin)
        {
            return null;
        }

        var key = keys.Key(entry.Key);
        pin.Owners.Remove(Pin.OwnerOf(Pin.Programs));
        return (
            QueueOperation.Expect(key, entry.Revision),
            pin.Owners.Count > 0 ? QueueOperation.Put(key, pin.ToBytes()) : QueueOperation.Delete(key)
        );
    }

    private static Pin? Unpin(Pin? old, SessionRights rights) =>
        old is { IsModule: true } && rights.IsOperator
            ? throw new WetwareException(FailureReason.Conflict, $"{old.Cid} is the module of a detached program; see 'ww program ls'")
        : old is null || rights.IsOperator ? null
        : old.Owners.Remove(Pin.OwnerOf(rights.Account)) ? old
        : throw new WetwareException(FailureReason.Denied, $"peer {rights.Account} has not pinned {old.Cid}; ask an operator");

    private static void Require(Int128 amount, ExceededLimit limit, string refusal)
    {
        if (amount > limit.Value)
        {
            throw new WetwareException(FailureReason.Exhausted, refusal) { Limit = limit };
        }
    }

    private void Check(Pin[] pins, SessionRights rights, int nodes)
    {
        Require(pins.Length, ExceededLimit.Of(Limits.PinsMax), $"the cluster already has {Limits.PinsMax} pinned blobs");
        var owner = Pin.OwnerOf(rights.Account);
        var own = rights.IsOperator ? [] : Array.FindAll(pins, pin => pin.Owners.ContainsKey(owner));
        var bytes = own.Aggregate(Int128.Zero, (sum, pin) =>
            sum + ((Int128)(pin.Size + Limits.PinBytes) * Math.Min(pin.Owners[owner], nodes))
        );
        var refusal = $"peer {rights.Account} would have more than three quarters of the";
        Require(own.Length * 4 / 3, ExceededLimit.Of(Limits.PinsMax), $"{refusal} {Limits.PinsMax} pins; remove some of its blobs");
        Require(
            bytes * 4 / 3 / nodes,
            new ExceededLimit("blob-bytes-max", nodeBytes),
            $"{refusal} room for blobs; remove some of its blobs"
        );
    }

    private async Task<Pin?> ChangeAsync(Cid root, SessionRights rights, Func<Pin?, Task<Pin?>> change, CancellationToken cancellationToken)
    {
        await _writer.AcquireAsync(rights.Account, weight: 1, cancellationToken).ConfigureAwait(false);
        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var revision = (await version.GetAsync(VersionKey).ConfigureAwait(false))?.Revision ?? 0;
                var (key, entry) = (keys.Key(root.ToString()), await keys.GetAsync(root.ToString()).ConfigureAwait(false));
                var old = entry is null ? null : Pin.Read(entry);

                // The deletion of a pin does not write the version key: it must add no data, so that it works on a full disk.
                QueueOperation[] write = await change(old).ConfigureAwait(false) is { Owners.Count: > 0 } pin
                    ?
                    [
                        QueueOperation.Expect(version.Key(VersionKey), revision),
                        QueueOperation.Put(version.Key(VersionKey), default),
                        QueueOperation.Put(key, pin.ToBytes()),
                    ]
                    : [QueueOperation.Delete(key)];

                // The caller cannot cancel this. Otherwise the pin could be committed although no node is then asked to store the blob, and
                // nothing would repair that.
                if (
                    await keys.CommitAsync([QueueOperation.Expect(key, entry?.Revision ?? 0), .. write], CancellationToken.None)
                        .ConfigureAwait(false)
                )
                {
                    return old;
                }
            }
        }
        finally
        {
            _writer.Release(rights.Account);
        }
    }
}
