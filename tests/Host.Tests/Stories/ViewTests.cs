using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Services.View;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

[Long]
public class ViewTests
{
    private const int Peers = 10_000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_first_of_ten_thousand_records_arrives_before_the_table_has_been_walked()
    {
        using var wire = new Wire(Table(i => "region=us-east-1"));
        var handler = new Blocking();
        using var served = View.Handler.Client.Serve(handler);
        var request = wire.Remote.IterRequest();
        request.Params.SetHandler(served);
        QueryCodec.Write(request.Params.InitSelector(), Query.Match(IndexKey.Create(IndexKind.Meta, "region=us-east-1")));
        using var answer = request.Send();

        await handler.First.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        // A reader that blocks with one record stops the walk at the end of the stream's window.
        Assert.False(answer.IsCompleted);
        Assert.InRange(handler.Received, 1, Peers / 2);

        handler.Go.SetResult();
        await answer;
        Assert.Equal(Peers, handler.Received);
    }

    [Fact]
    public async Task A_query_yields_what_it_selects_in_order_and_within_its_limit()
    {
        using var wire = new Wire(Table(i => $"region=r{i % 100:00}"));
        var session = wire.Session();
        var found = new List<ClusterRecord>();
        await foreach (var record in session.QueryAsync(Parse("WHERE region==r42"), TestContext.Current.CancellationToken))
        {
            found.Add(record);
        }

        Assert.Equal(Peers / 100, found.Count);
        Assert.All(found, record => Assert.Equal(["region=r42"], record.Meta));

        var forward = await session.QueryAsync(Parse("LIMIT 5"), TestContext.Current.CancellationToken).ToListAsync();
        var backward = await session.QueryAsync(Parse("REVERSE"), TestContext.Current.CancellationToken).ToListAsync();
        Assert.Equal(5, forward.Count);
        Assert.Equal(Peers, backward.Count);
        Assert.Equal(forward.Select(record => record.Peer), backward.TakeLast(5).Reverse().Select(record => record.Peer));
    }

    [Fact]
    public async Task Without_permission_a_query_is_denied()
    {
        var session = new WetwareSession(HeldSession.Make(static wire => { }));
        var denied = await Assert.ThrowsAsync<WetwareException>(async () =>
            await session.QueryAsync(Query.All, TestContext.Current.CancellationToken).ToListAsync()
        );
        Assert.Equal(FailureReason.Denied, denied.Reason);
    }

    [Fact]
    public async Task Cancelling_stops_the_walk_even_while_the_handler_is_stuck()
    {
        using var wire = new Wire(Table(i => "region=us-east-1"));
        var blocking = new Blocking();
        using (var handler = View.Handler.Client.Serve(blocking))
        {
            using var stop = new CancellationTokenSource();
            var request = wire.Remote.IterRequest();
            request.Params.SetHandler(handler);
            request.Params.InitSelector().SetAll();
            using var answer = request.Send(stop.Token);
            await blocking.First.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<Exception>(async () => await answer);
        }

        blocking.Go.SetResult();
        // The walk held the last reference to the handler, so the handler's release shows that the walk has ended.
        await blocking.Released.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        Assert.InRange(blocking.Received, 1, Peers / 2);
    }

    [Fact]
    public async Task Breaking_off_a_sequence_ends_the_walk_and_the_view_answers_on()
    {
        using var wire = new Wire(Table(i => "region=us-east-1"));
        var session = wire.Session();
        for (var round = 0; round < 20; round++)
        {
            var taken = 0;
            await foreach (var record in session.QueryAsync(Query.All, TestContext.Current.CancellationToken))
            {
                if (++taken == 10)
                {
                    break;
                }
            }

            Assert.Equal(10, taken);
        }

        Assert.Equal(Peers, (await session.QueryAsync(Query.All, TestContext.Current.CancellationToken).ToListAsync()).Count);
    }

    [Fact]
    public async Task A_fast_reader_that_stops_receives_one_window()
    {
        const int Quick = Peers / 4;
        using var wire = new Wire(Table(i => "region=us-east-1"));
        var handler = new Blocking(quick: Quick);
        using var served = View.Handler.Client.Serve(handler);
        var request = wire.Remote.IterRequest();
        request.Params.SetHandler(served);
        request.Params.InitSelector().SetAll();
        using var answer = request.Send();
        await handler.First.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        // All records in flight are in calls that the handler blocks. They are fewer than the table has, however large the flow control
        // window has become.
        Assert.False(answer.IsCompleted);
        Assert.InRange(handler.Received, Quick, Peers - 1);
        handler.Go.SetResult();
        await answer;
        Assert.Equal(Peers, handler.Received);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(40)]
    public async Task Received_records_are_yielded_before_the_failure_is_thrown(int batches)
    {
        using var wire = new Wire(new Failing(batches));
        var found = new List<ulong>();
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
        {
            await foreach (var record in wire.Session().QueryAsync(Query.All, TestContext.Current.CancellationToken))
            {
                found.Add(record.Server.Value);
            }
        });
        Assert.Contains("the table is on fire", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Range(0, batches).Select(i => (ulong)i), found);
    }

    [Fact]
    public async Task Invalid_queries_on_the_wire_are_refused_with_a_reason()
    {
        using var wire = new Wire(new RoutingTable());
        var lookup = wire.Remote.LookupRequest();
        lookup.Params.InitSelector().InitMatch().SetServer("zz"u8);
        using var answer = lookup.Send();
        Assert.Contains(
            "hexadecimal",
            (await Assert.ThrowsAnyAsync<WetwareException>(async () => await answer)).Message,
            StringComparison.Ordinal
        );

        var other = wire.Remote.LookupRequest();
        other.Params.InitSelector().InitFrom().SetHost("a"u8);
        other.Params.InitConstraints(1)[0].InitTo().SetPeer("Qm"u8);
        using var mixed = other.Send();
        Assert.Contains(
            "the query uses the index Host",
            (await Assert.ThrowsAnyAsync<WetwareException>(async () => await mixed)).Message,
            StringComparison.Ordinal
        );

        var none = wire.Remote.LookupRequest();
        none.Params.InitSelector().SetAll();
        var limit = none.Params.InitConstraints(1)[0];
        limit.Limit = 0;
        using var zero = none.Send();
        await Assert.ThrowsAnyAsync<WetwareException>(async () => await zero);
    }

    [Fact]
    public async Task A_query_over_the_wire_equals_one_on_the_table()
    {
        var prng = new Prng(Property.Seed());
        var table = new RoutingTable();
        for (var i = 0; i < 500; i++)
        {
            var profile = Profile.Create(PeerOf(i), "web-server"[..(int)prng.Below(11)], [$"a={prng.Below(5)}", $"b={prng.Below(3)}"], []);
            table.Upsert(new PeerRecord(profile, new ServerId(prng.Next()), 1, 3_600_000), 0);
        }

        using var wire = new Wire(table);
        foreach (
            var text in (string[])
                [
                    "",
                    "WHERE a=1",
                    "FROM a=3 AND b!=1 LIMIT 90 REVERSE",
                    "WHERE a==1 LIMIT 7",
                    "FROM host=web TO host=web-s",
                    "FROM host==web-s REVERSE",
                    "FROM meta=a TO meta=a=3",
                    "WHERE server=0",
                    "FROM peer=QmT LIMIT 3 REVERSE",
                    "WHERE meta=b",
                ]
        )
        {
            var query = Parse(text);
            var expected = new List<PeerId>();
            foreach (ref readonly var record in table.Snapshot().Select(query))
            {
                expected.Add(record.Peer);
            }

            var session = wire.Session();
            Assert.Equal(
                expected,
                (await session.QueryAsync(query, TestContext.Current.CancellationToken).ToListAsync()).Select(record => record.Peer)
            );
            Assert.Equal(
                expected.FirstOrDefault(),
                (await session.FirstAsync(query, TestContext.Current.CancellationToken))?.Peer ?? default
            );
        }
    }

    private static Query Parse(string text) =>
        QueryParser.TryParse(text, out var query, out var error) ? query : throw new InvalidOperationException(error.ToString());

    private static RoutingTable Table(Func<int, string> meta)
    {
        var table = new RoutingTable();
        for (var i = 0; i < Peers; i++)
        {
            table.Upsert(
                new PeerRecord(Profile.Create(PeerOf(i), $"host-{i}", [meta(i)], []), new ServerId((ulong)i + 1), 1, 3_600_000),
                0
            );
        }

        return table;
    }

    /// <summary>A hashed id, like that of a real key, which takes a thousand times as long to generate.</summary>
    private static PeerId PeerOf(int number) => PeerId.FromPublicKey([.. BitConverter.GetBytes(number), .. new byte[60]]);

    /// <summary>A table served over a connection in memory.</summary>
    private sealed class Wire : IDisposable
    {
        private readonly RpcConnection _server;
        private readonly RpcConnection _client;

        public Wire(RoutingTable table)
            : this(new ViewServer(new TableView(table.Snapshot()), new SlowReads(max: 8))) { }

        public Wire(View.IServer server)
        {
            var (one, other) = Transports.InMemory();
            using var view = View.Client.Serve(server);
            _server = RpcConnection.Start(one, RpcOptions.Inline with { Bootstrap = view.Capability });
            _client = RpcConnection.Start(other);
            Remote = _client.Bootstrap<View.Client>();
        }

        public View.Client Remote { get; }

        public WetwareSession Session() => new(HeldSession.Make(wire => wire.SetView(Remote)));

        public void Dispose()
        {
            Remote.Dispose();
            _client.Dispose();
            _server.Dispose();
        }
    }

    /// <summary>A view whose walk fails after the given number of batches with one record each.</summary>
    private sealed class Failing(int batches) : View.IServer
    {
        public async ValueTask IterAsync(CallContext<View.IterParams.Reader, View.IterResults.Builder> call)
        {
            using var handler = call.Params.Handler.AddRef();
            for (var i = 0; i < batches; i++)
            {
                var request = handler.RecvRequest();
                var record = request.Params.InitRecords(1)[0];
                record.Server = (ulong)i;
                await request.SendAsync();
            }

            throw new RpcException("the table is on fire");
        }
    }

    /// <summary>Receives records, and blocks after the given number of calls until it is released.</summary>
    private sealed class Blocking(int quick = 0) : View.Handler.IServer, IDisposable
    {
        private int _received;

        public TaskCompletionSource First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Go { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Received => Volatile.Read(ref _received);

        public void Dispose() => Released.TrySetResult();

        public async ValueTask RecvAsync(CallContext<View.Handler.RecvParams.Reader, StreamResult.Builder> call)
        {
            if (Interlocked.Add(ref _received, call.Params.Records.Count) > quick)
            {
                First.TrySetResult();
                await Go.Task;
            }
        }
    }
}
