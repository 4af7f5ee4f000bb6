using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Modules;
using Wetware.Host.Sessions;
using Wetware.Protocol.Health;
using Wetware.Rpc;
using Wetware.Samples.Echo;

namespace Wetware.Host.Tests.Modules;

/// <summary>A module of an application, written with the public API only.</summary>
public sealed class OwnModuleTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-module-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_serves_sessions_and_can_write_while_the_node_stops()
    {
        var options = new RuntimeOptions { DataFolder = _folder, StopTimeout = TimeSpan.FromMinutes(1) };
        await using (var node = await WetwareRuntime.StartAsync(options with { Modules = [new GreeterModule()] }, null, Limit))
        {
            await node.Session.Keys.PutAsync("ready", "yes"u8, default, Limit);
            await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
            using var answer = client.Session.GetService<Echo.Client>("greeter").Say("hello", Limit);
            Assert.Equal($"hello {client.Session.Account.Peer}", (await answer).Text.ToString());
        }

        await using var again = await WetwareRuntime.StartAsync(options, null, Limit);
        await again.WhenReadyAsync(Limit);
        Assert.NotNull(await again.Session.Keys.GetAsync($"left/{again.Peer}", Limit));
    }

    [Fact]
    public async Task One_that_fails_is_a_condition_and_one_that_hangs_does_not_hold_up_the_stop()
    {
        var failing = new Scripted("failing", Task.FromException(new InvalidOperationException("out of tea")));
        var hanging = new Scripted("hanging", new TaskCompletionSource().Task);
        var options = new RuntimeOptions
        {
            DataFolder = _folder,
            StopTimeout = TimeSpan.FromMilliseconds(1),
            Modules = [hanging, failing],
        };
        await using (var node = await WetwareRuntime.StartAsync(options, null, Limit))
        {
            await Eventually.TrueAsync(() =>
                node.Conditions.Any(static one => one is { Kind: ConditionKind.JobFailed, Subject.Name: "failing" })
            );
        }

        Assert.True(failing.IsDisposed && hanging.IsDisposed);
    }

    private sealed class GreeterModule : IWetwareModule
    {
        public ModuleInstance Create(ModuleContext node) => new Greeter(node.Peer);
    }

    private sealed class Greeter(PeerId node) : ModuleInstance, ISessionService
    {
        public override string Name => "greeter";

        public override IEnumerable<ISessionService> CreateServices() => [this];

        public SessionPart Open(SessionContext session) => new(new EchoServer(session.Account));

        public override async Task RunAsync(WetwareSession session, CancellationToken stopping)
        {
            await Task.Delay(Timeout.Infinite, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await session.Keys.PutAsync($"left/{node}", "goodbye"u8, default, CancellationToken.None);
        }
    }

    private sealed class EchoServer(PeerId account) : Echo.IServer
    {
        public ValueTask SayAsync(CallContext<Echo.SayParams.Reader, Echo.SayResults.Builder> call)
        {
            call.Results.SetText($"{call.Params.Text} {account}");
            return default;
        }
    }

    private sealed class Scripted(string name, Task work) : ModuleInstance, IWetwareModule
    {
        public override string Name => name;

        public bool IsDisposed { get; private set; }

        public ModuleInstance Create(ModuleContext node) => this;

        public override Task RunAsync(WetwareSession session, CancellationToken stopping) => work;

        public override async ValueTask DisposeAsync()
        {
            IsDisposed = true;
            await base.DisposeAsync();
            throw new InvalidOperationException("this must not keep the others from their disposal");
        }
    }
}
