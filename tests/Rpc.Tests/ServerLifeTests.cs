using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Hosting;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>How servers take their addresses, and how long they serve.</summary>
public sealed class ServerLifeTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private readonly string _path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_listener_replaces_a_dead_socket_but_no_other_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only run on Linux so far");
        var endPoint = new UnixDomainSocketEndPoint(_path);
        using var dead = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        dead.Bind(endPoint);
        RpcListener.Listen(endPoint).Dispose();

        File.WriteAllText(_path, "precious");
        Assert.Throws<SocketException>(() => RpcListener.Listen(endPoint));
        Assert.Equal("precious", File.ReadAllText(_path));
    }

    [Theory]
    [InlineData("unix")]
    [InlineData("pipe")]
    public async Task A_second_server_cannot_take_an_address(string scheme)
    {
        var address = new Uri(scheme == "unix" ? "unix://" + _path : "pipe:///" + Path.GetFileName(_path));
        using IHost first = Build(),
            second = Build();
        await first.StartAsync();
        await Assert.ThrowsAsync<IOException>(() => second.StartAsync());
        using var clients = new CapnpClientFactory<Bench.Client>(address, new());
        using var bench = clients.CreateClient();
        await bench.Ping(1).WhenDoneAsync().WaitAsync(s_patience);

        IHost Build()
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddCapnpServer<BenchServer>(server => server.Listen.Add(address));
            return builder.Build();
        }
    }

    [Fact]
    public async Task A_refused_client_is_disconnected_also_if_its_call_is_answered_first()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddScoped<BenchServer>(static _ => throw new InvalidOperationException("no database"));
        builder.Services.AddCapnpServer<BenchServer>();
        using var host = builder.Build();
        var serve = new ConnectionBuilder(host.Services).UseCapnp().Build();
        for (var i = 0; i < 500; i++)
        {
            var (there, back) = (new Pipe(), new Pipe());
            await using var client = RpcConnection.Start(Transports.FromPipe(new Duplex(back.Reader, there.Writer), "server"));
            using var bench = client.Bootstrap<Bench.Client>();
            var ping = bench.Ping(1).WhenDoneAsync();
            await using var accepted = new DefaultConnectionContext { Transport = new Duplex(there.Reader, back.Writer) };
            await serve(accepted).WaitAsync(s_patience);
            Assert.Equal(RpcErrorType.Disconnected, (await Assert.ThrowsAsync<RpcException>(() => ping.WaitAsync(s_patience))).Type);
        }
    }

    [Fact]
    public async Task A_connection_tells_when_the_handlers_that_outlive_it_have_returned()
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server);
        using var remote = pair.Client.Bootstrap();
        using var running = remote.NewRequest(1, 0).Send();
        using var behind = pair.Client.Bootstrap();
        await behind.WhenSettledAsync();
        await pair.Server.DisposeAsync();
        var handled = pair.Server.WhenHandledAsync();
        Assert.False(handled.IsCompleted);
        await server.AnswerAsync([]);
        await handled.WaitAsync(s_patience);
    }

    [Fact]
    public async Task A_drain_waits_for_the_next_item_of_a_peer_that_holds_a_sink()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        using var sink = await bench.Next().ThenAsync(static results => results.Node.AddRef());
        var clock = new SteppingClock();
        await pair.Server.DrainByAsync(clock, CancellationToken.None).WaitAsync(s_patience);
        Assert.True(clock.Steps > SteppingClock.StepsUntilQuiet);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sender_stops_waiting_with_its_client_although_a_handler_still_runs(bool isIntercepted)
    {
        var server = new LateServer();
        using var local = new Bench.Client(Capability.Serve(server));
        var bench = isIntercepted ? local.Intercept(static (_, next) => next()) : local;
        var sending = bench.WriteAsync(new byte[1 << 17]).AsTask();
        Assert.False(sending.IsCompleted);
        bench.Dispose();
        await sending.WaitAsync(s_patience);
        await server.AnswerAsync([]);
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>Advances by a step whenever somebody waits.</summary>
    private sealed class SteppingClock : TimeProvider
    {
        public const int StepsUntilQuiet = 4;

        public int Steps { get; private set; }

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Steps * (Limits.DrainQuietMilliseconds / StepsUntilQuiet);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Steps++;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
