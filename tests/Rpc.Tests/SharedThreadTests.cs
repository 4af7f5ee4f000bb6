using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>What a socket must still do when no thread waits for it alone.</summary>
public sealed class SharedThreadTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_handler_that_blocks_stops_only_its_own_connection()
    {
        // The handlers wait for each other. There are more of them than polling threads, so at least two share a thread.
        var count = Environment.ProcessorCount + 1;
        using var meeting = new Barrier(count);
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => MeetAsync())).WaitAsync(s_patience);

        async Task MeetAsync()
        {
            await using var pair = await Pair.TlsAsync(new Handler(_ => Assert.True(meeting.SignalAndWait(s_patience))), Receiver.Poller);
            using var remote = pair.Client.Bootstrap();
            await remote.NewRequest(1, 0).Send().WhenDoneAsync();
            await remote.NewRequest(1, 0).Send().WhenDoneAsync();
        }
    }

    [Fact]
    public async Task Each_owner_has_its_own_limit_of_threads_and_its_own_pollers()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has pollers");
        var count = Environment.ProcessorCount + 1;
        var (one, other) = (new ReceiveThreads(), new ReceiveThreads());
        var threads = await ReceiversAsync([.. Enumerable.Repeat(one, count), .. Enumerable.Repeat(other, count)], threadsMax: 1);

        Assert.Equal(
            [0, count],
            threads.Index().Where(static thread => thread.Item.Name != "rpc poller").Select(static thread => thread.Index)
        );
        Assert.Empty(threads[..count].Intersect(threads[count..]));
    }

    [Fact]
    public async Task Pollers_end_after_their_last_socket_and_start_again_for_the_next()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has pollers");
        var owners = Enumerable.Repeat(new ReceiveThreads(), Environment.ProcessorCount).ToArray();
        var first = await ReceiversAsync(owners, threadsMax: 0);
        Assert.All(first, static thread => Assert.True(thread.Join(s_patience)));

        Assert.All(await ReceiversAsync(owners, threadsMax: 0), static thread => Assert.Equal("rpc poller", thread.Name));
    }

    [Theory]
    [MemberData(nameof(TlsTests.Receivers), MemberType = typeof(TlsTests))]
    public async Task Records_arrive_with_the_end_of_the_handshake_or_byte_by_byte_and_a_forged_one_ends_the_connection(Receiver receiver)
    {
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(listener.EndPoint);
        var accepting = Pair.SecureAsync(await listener.AcceptAsync(), receiver);
        await using var wire = new HeldStream(socket);
        await using var tls = new SslStream(wire);
        await tls.AuthenticateAsClientAsync(Certificates.Client());
        await tls.WriteAsync(Bootstrap(question: 0));
        await socket.SendAsync(wire.Take());
        await using var server = RpcConnection.Start(await accepting, Pair.OptionsFor(receiver));
        Assert.NotEqual(0, await tls.ReadAsync(new byte[4096]).AsTask().WaitAsync(s_patience));

        await tls.WriteAsync(Bootstrap(question: 1));
        Array.ForEach(wire.Take(), one => socket.Send([one]));
        Assert.NotEqual(0, await tls.ReadAsync(new byte[4096]).AsTask().WaitAsync(s_patience));

        await tls.WriteAsync(Bootstrap(question: 2));
        var forged = wire.Take();
        forged[^1] ^= 1;
        await socket.SendAsync(forged);
        Assert.Equal(CloseKind.ReceiveFailed, (await server.Closed.WaitAsync(s_patience)).Kind);
    }

    [Fact]
    public async Task The_last_call_of_a_burst_is_sent_while_its_caller_blocks()
    {
        await using var pair = await Pair.SocketAsync(new BenchServer(), new IPEndPoint(IPAddress.Loopback, 0));
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        var pings = Task.WhenAll(Enumerable.Range(0, 2000).Select(i => bench.Ping((ulong)i).ThenAsync(static r => (int)r.X)));
        Assert.True(((IAsyncResult)pings).AsyncWaitHandle.WaitOne(s_patience));
        Assert.Equal(Enumerable.Range(0, 2000), await pings);
    }

    [Fact]
    public async Task A_message_can_have_more_large_segments_than_one_write_takes()
    {
        const ushort parts = 3000;
        var server = new Handler(static call => Assert.Equal(4000, call.Parameters.GetStruct().GetPointer(parts - 1).GetData().Length));
        await using var pair = await Pair.SocketAsync(server, new IPEndPoint(IPAddress.Loopback, 0));
        using var remote = pair.Client.Bootstrap();
        var request = remote.NewRequest(1, 0);
        var parameters = request.Params.InitStruct(new(0, parts));
        for (ushort i = 0; i < parts; i++)
        {
            parameters.GetPointer(i).SetData(new byte[4000]);
        }

        await request.Send().WhenDoneAsync().WaitAsync(s_patience);
    }

    /// <summary>Opens a connection for each owner, all at the same time, and returns the threads that receive for their servers.</summary>
    private static async Task<List<Thread>> ReceiversAsync(ReceiveThreads[] owners, int threadsMax)
    {
        var (threads, pairs) = (new List<Thread>(), new List<Pair>());
        foreach (var owner in owners)
        {
            var server = new Handler(_ => threads.Add(Thread.CurrentThread));
            pairs.Add(
                await Pair.SocketAsync(server, new IPEndPoint(IPAddress.Loopback, 0), owner, new() { ReceiveThreadsMax = threadsMax })
            );
            using var remote = pairs[^1].Client.Bootstrap();
            await remote.NewRequest(1, 0).Send().WhenDoneAsync().WaitAsync(s_patience);
        }

        await Task.WhenAll(pairs.Select(static pair => pair.DisposeAsync().AsTask()));
        return threads;
    }

    private static byte[] Bootstrap(uint question)
    {
        using var message = new Capnp.MessageBuilder();
        message.InitRoot<Vat.Generated.Message.Builder>().InitBootstrap().QuestionId = question;
        return message.ToArray();
    }

    private sealed class Handler(Action<CallContext> handle) : ICapabilityServer
    {
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            handle(call);
            return default;
        }
    }

    /// <summary>Keeps written bytes until they are taken, or until the next read.</summary>
    private sealed class HeldStream(Socket socket) : NetworkStream(socket)
    {
        private byte[] _held = [];

        public byte[] Take() => Interlocked.Exchange(ref _held, []);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _held = [.. _held, .. buffer.Span];
            return default;
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Socket.Send(Take());
            return base.ReadAsync(buffer, cancellationToken);
        }
    }
}
