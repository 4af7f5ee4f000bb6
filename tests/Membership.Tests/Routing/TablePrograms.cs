using FsCheck;
using FsCheck.Experimental;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Protocol.Routing;
using Wetware.Testing;
using Operation = FsCheck.Experimental.Operation<Wetware.Membership.Tests.Routing.TableRun, Wetware.Membership.Tests.Routing.TableWorld>;

namespace Wetware.Membership.Tests.Routing;

/// <summary>Programs of heartbeats, pauses and queries. The keys of the queries are close to those of the records.</summary>
/// <param name="start">Makes the table under test.</param>
internal sealed class TablePrograms(Func<TableRun> start) : ModelMachine<TableRun, TableWorld>
{
    private static readonly Gen<int> s_peer = Gen.Choose(0, 24);

    private static readonly Gen<string> s_label =
        from key in Gen.Elements("a", "longer-name")
        from letters in Gen.Elements("", "x", "xy", "xyz")
        from digit in Gen.Choose(0, 3)
        select $"{key}={letters}{digit}";

    private static readonly Gen<string> s_host =
        from length in Gen.Choose(0, 11)
        from digit in Gen.Choose(0, 2)
        select "web-server-"[..length] + digit;

    private static readonly Gen<Query> s_query =
        from kind in Gen.Elements(IndexKind.Peer, IndexKind.Server, IndexKind.Host, IndexKind.Meta)
        from start in Key(kind)
        from end in Key(kind)
        from query in Gen.Elements(Query.All, Query.Match(start), Query.From(start), Query.From(start).To(end))
        from limit in Gen.Frequency((2, Gen.Constant(int.MaxValue)), (1, Gen.Choose(1, 5)))
        from isReverse in Gen.Elements(true, false)
        select isReverse ? query.Take(limit).Reversed() : query.Take(limit);

    private static readonly Gen<Operation> s_offer =
        from peer in s_peer
        from seq in Gen.Choose(0, 49)
        from server in Gen.Choose(0, 2)
        from ttl in Gen.Choose(1, 400)
        from host in Gen.Frequency((1, Gen.Constant("")), (2, s_host))
        from meta in s_label.ArrayOf().Resize(4)
        select (Operation)new Offer(peer, seq, server, ttl, host, meta);

    public override Arbitrary<Setup<TableRun, TableWorld>> Setup =>
        Arb.From(Gen.Constant(StateMachine.Setup(start, () => new TableWorld())));

    public override Gen<Operation> Next(TableWorld world) =>
        Gen.Frequency(
            (26, s_offer),
            (2, from count in Gen.Choose(1, 200) from ttl in Gen.Choose(1, 100) select (Operation)new Crowd(count, ttl)),
            (4, from peer in s_peer from isRenewed in Gen.Elements(true, false) select (Operation)new Touch(peer, isRenewed)),
            (8, from pause in Gen.Choose(0, 100) from isTold in Gen.Elements(true, false) select (Operation)new Pass(pause, isTold)),
            (2, Gen.Fresh<Operation>(() => new Keep())),
            (
                8,
                from query in s_query
                from kept in Gen.Choose(-3, world.Kept.Count - 1)
                select (Operation)new Ask(query, kept < 0 ? null : kept)
            ),
            (2, s_query.Select(query => (Operation)new Watch(query))),
            (6, Gen.Choose(0, 9).Select(watcher => (Operation)new CatchUp(watcher)))
        );

    private static Gen<IndexKey> Key(IndexKind kind) =>
        from text in kind switch
        {
            IndexKind.Peer => s_peer.Select(peer => Peers.Number(peer).ToString()),
            IndexKind.Server => Gen.Choose(0, 2).Select(server => new ServerId((ulong)server << 60).ToString()),
            IndexKind.Host => s_host,
            _ => s_label,
        }
        from isPrefix in Gen.Elements(true, false)
        from length in Gen.Choose(0, text.Length)
        select IndexKey.Create(kind, isPrefix ? text[..length] : text, isPrefix);
}
