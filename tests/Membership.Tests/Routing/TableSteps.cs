using Wetware.Core;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Routing;

/// <summary>A heartbeat of a peer arrives.</summary>
internal sealed class Offer(int peer, int seq, int server, int ttl, string host, string[] meta) : Step<TableRun, TableWorld>
{
    public override IEnumerable<Step<TableRun, TableWorld>> Simpler =>
        [
            .. host.Length == 0 ? [] : new[] { new Offer(peer, seq, server, ttl, "", meta) },
            .. Shrinking.List(meta).Select(fewer => new Offer(peer, seq, server, ttl, host, fewer)),
            .. Shrinking.Number(seq).Select(less => new Offer(peer, less, server, ttl, host, meta)),
            .. Shrinking.Number(ttl - 1).Select(less => new Offer(peer, seq, server, less + 1, host, meta)),
        ];

    public override TableWorld Run(TableWorld world) => world.Do(model => model.Upsert(Record, world.Now));

    public override string ToString() =>
        $"peer {peer} says seq {seq} server {server} ttl {ttl}{(host.Length == 0 ? "" : $" host {host}")} {string.Join(' ', meta)}";

    protected override void Verify(TableRun actual, TableWorld world)
    {
        Assert.Equal(world.Answer, actual.Table.Upsert(Record, world.Now));
        Assert.Equal(world.Model.Count, actual.Table.Count);
    }

    private PeerRecord Record => Peers.Record(peer, (ulong)seq, (ulong)server << 60, (uint)ttl, host, meta);
}

/// <summary>Many peers arrive together, and expire together.</summary>
internal sealed class Crowd(int count, int ttl) : Step<TableRun, TableWorld>
{
    private const int First = 1_000;

    public override IEnumerable<Step<TableRun, TableWorld>> Simpler =>
        [
            .. Shrinking.Number(count).Select(less => new Crowd(less, ttl)),
            .. Shrinking.Number(ttl - 1).Select(less => new Crowd(count, less + 1)),
        ];

    public override TableWorld Run(TableWorld world) =>
        world.Do(model => Records(world).Count(record => model.Upsert(record, world.Now) == UpsertResult.Added));

    public override string ToString() => $"{count} peers come for {ttl} ms";

    protected override void Verify(TableRun actual, TableWorld world) =>
        Assert.Equal(world.Answer, Records(world).Count(record => actual.Table.Upsert(record, world.Now) == UpsertResult.Added));

    private IEnumerable<PeerRecord> Records(TableWorld world) =>
        Enumerable.Range(First, count).Select(n => Peers.Record(n, world.Now, 1, (uint)ttl, $"crowd{n % 7}", $"n={n}"));
}

/// <summary>A peer is renewed or removed.</summary>
internal sealed class Touch(int peer, bool isRenewed) : Step<TableRun, TableWorld>
{
    public override TableWorld Run(TableWorld world) =>
        world.Do(model => isRenewed ? model.Renew(Peers.Number(peer), world.Now) : model.Remove(Peers.Number(peer)));

    public override string ToString() => isRenewed ? $"renew peer {peer}" : $"forget peer {peer}";

    protected override void Verify(TableRun actual, TableWorld world) =>
        Assert.Equal(
            world.Answer,
            isRenewed ? actual.Table.Renew(Peers.Number(peer), world.Now) : actual.Table.Remove(Peers.Number(peer), out _)
        );
}

/// <summary>Time passes. The table is notified or not.</summary>
internal sealed class Pass(int milliseconds, bool isTold) : Step<TableRun, TableWorld>
{
    public override IEnumerable<Step<TableRun, TableWorld>> Simpler =>
        Shrinking.Number(milliseconds - 1).Select(less => new Pass(less + 1, isTold));

    public override TableWorld Run(TableWorld world)
    {
        var later = world with { Now = world.Now + (ulong)milliseconds };
        return later.Do(model => isTold ? Text(model.Expire(later.Now)) : "");
    }

    public override string ToString() => $"{milliseconds} ms pass" + (isTold ? ", what is due expires" : "");

    protected override void Verify(TableRun actual, TableWorld world)
    {
        var expired = new List<PeerId>();
        while (isTold && actual.Table.TryExpire(world.Now, out var record))
        {
            expired.Add(record.Peer);
        }

        Assert.Equal(world.Answer, isTold ? Text(expired) : "");
        Assert.Equal(world.Model.Count, actual.Table.Count);
    }

    private static string Text(IEnumerable<PeerId> peers) => string.Join(' ', peers.Select(peer => peer.ToString()[^6..]).Order());
}

/// <summary>Takes a snapshot for later queries.</summary>
internal sealed class Keep : Step<TableRun, TableWorld>
{
    public override TableWorld Run(TableWorld world) => world.Do(_ => world.Kept.Count) with { Kept = world.Kept.Add(world.Model) };

    public override string ToString() => "take a snapshot";

    protected override void Verify(TableRun actual, TableWorld world) => actual.Kept.Add(actual.Table.Snapshot());
}

/// <summary>A query of the current table or of an earlier snapshot.</summary>
internal sealed class Ask(Query query, int? kept) : Step<TableRun, TableWorld>
{
    public override IEnumerable<Step<TableRun, TableWorld>> Simpler =>
        [
            .. kept is null ? [] : new[] { new Ask(query, null) },
            .. Shrinking.Number(kept ?? 0).Select(less => new Ask(query, less)),
            .. query == Query.All ? [] : new[] { new Ask(Query.All, kept) },
        ];

    public override bool Pre(TableWorld world) => kept is null || world.Kept.Count > 0;

    public override TableWorld Run(TableWorld world) => world.Do(now => Text((Index(world) is { } k ? world.Kept[k] : now).Select(query)));

    public override string ToString() => (kept is null ? "ask" : $"ask snapshot {kept}") + $" for {(query == Query.All ? "all" : query)}";

    protected override void Verify(TableRun actual, TableWorld world) =>
        Assert.Equal(world.Answer, Text(Peers.All(Index(world) is { } k ? actual.Recall(k) : actual.Table.Snapshot(), query)));

    /// <summary>If shrinking removes snapshot 0 of two, a query of snapshot 1 goes to the one that is left.</summary>
    private int? Index(TableWorld world) => kept is { } k ? Math.Min(k, world.Kept.Count - 1) : null;

    private static string Text(List<PeerRecord> records) =>
        $"{records.Count} records" + string.Concat(records.Select(record => "\n        " + Peers.Describe(record)));
}

/// <summary>A follower subscribes to the result of a query.</summary>
internal sealed class Watch(Query query) : Step<TableRun, TableWorld>
{
    public override TableWorld Run(TableWorld world) => world.Do(_ => world.Watched.Count) with { Watched = world.Watched.Add(query) };

    public override string ToString() => $"watch {(query == Query.All ? "all" : query)}";

    protected override void Verify(TableRun actual, TableWorld world) => actual.Watch(query);
}

/// <summary>A follower receives the changes since its last step, and must then have the query's result.</summary>
internal sealed class CatchUp(int watcher) : Step<TableRun, TableWorld>
{
    public override bool Pre(TableWorld world) => watcher < world.Watched.Count;

    public override TableWorld Run(TableWorld world) =>
        world.Do(model => string.Join("; ", model.Select(world.Watched[watcher]).Select(Watcher.Say).Order()));

    public override string ToString() => $"tell watcher {watcher} what changed";

    protected override void Verify(TableRun actual, TableWorld world) =>
        Assert.Equal(world.Answer, string.Join("; ", actual.Watchers[watcher].CatchUp(actual.Table.Snapshot())));
}
