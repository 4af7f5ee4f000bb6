using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

/// <summary>
/// After a long stop, expired keys are kept for a grace period, but no read returns them.
/// </summary>
public sealed class ExpiredKeyTests
{
    [Fact]
    public async Task A_key_that_has_expired_during_a_long_stop_is_not_found()
    {
        var clock = new LateClock();
        await using var cluster = await TestCluster.StartAsync(1, (options, _) => options with { Clock = clock, KeepsDates = true });
        await cluster.Nodes[0].Session.Keys.PutAsync("code", "1"u8.ToArray(), new() { TimeToLive = TimeSpan.FromMinutes(30) });
        await cluster.Nodes[0].Session.Keys.PutAsync("pass", "1"u8.ToArray(), new() { TimeToLive = TimeSpan.FromDays(1) });
        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift = TimeSpan.FromHours(8);
        var node = await cluster.RestartAsync(cluster.Nodes[0]);
        await using var api = await ApiApp.StartAsync(
            services => services.AddSingleton(node),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );

        await api.ExpectAsync(404, "GET /keys/code");
        await api.ExpectAsync(200, "GET /keys/pass");
        Assert.Equal("pass", Assert.Single((await api.ExpectAsync(200, "GET /keys"))["keys"].AsArray())!["key"]!.ToString());
    }

    private sealed class LateClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
