using System.Text;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Wetware.Client;
using Wetware.Core;
using Wetware.Extensions;
using Wetware.Host.Tests.Queues;

namespace Wetware.Host.Tests.Extensions;

/// <summary>
/// The adapters for Microsoft.Extensions, as Microsoft's own libraries use them. Each container stands for one instance of an application.
/// </summary>
public class ConsumerTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private WetwareSession Session => fixture.Node.Session;

    [Fact]
    public async Task HybridCache_finds_what_another_instance_has_stored()
    {
        await using var first = Instance("hybrid");
        await using var second = Instance("hybrid");
        await using var third = Instance("hybrid");
        await first.GetRequiredService<HybridCache>().SetAsync("price", "42", cancellationToken: Stop);
        Assert.Equal("42", await ReadAsync(second));
        await first.GetRequiredService<HybridCache>().RemoveAsync("price", Stop);
        Assert.Equal("computed", await ReadAsync(third));

        static ValueTask<string> ReadAsync(IServiceProvider instance) =>
            instance
                .GetRequiredService<HybridCache>()
                .GetOrCreateAsync("price", static _ => ValueTask.FromResult("computed"), cancellationToken: Stop);
    }

    [Fact]
    public async Task A_web_session_continues_on_another_instance()
    {
        await using var first = Instance("web");
        await using var second = Instance("web");
        var cookie = (await VisitAsync(first, "")).Response.Headers.SetCookie.ToString().Split(';')[0];
        Assert.Equal(2, (await VisitAsync(second, cookie)).Items["visits"]);
        Assert.Equal(3, (await VisitAsync(first, cookie)).Items["visits"]);
        Assert.Equal(1, (await VisitAsync(second, "")).Items["visits"]);

        static async Task<HttpContext> VisitAsync(IServiceProvider instance, string cookie)
        {
            var (app, response) = (new ApplicationBuilder(instance), new StartedResponse());
            app.UseSession()
                .Run(static async context =>
                {
                    await context.Session.LoadAsync(Stop);
                    var visits = (context.Session.GetInt32("visits") ?? 0) + 1;
                    context.Session.SetInt32("visits", visits);
                    context.Items["visits"] = visits;
                });
            var context = new DefaultHttpContext();
            context.Features.Set<Microsoft.AspNetCore.Http.Features.IHttpResponseFeature>(response);
            context.Request.Headers.Cookie = cookie;
            await app.Build()(context);
            await response.Start();
            return context;
        }
    }

    [Fact]
    public async Task Data_Protection_shares_its_keys_and_their_revocation()
    {
        await using var first = Instance("ring");
        await using var second = Instance("ring");
        await using var third = Instance("ring");
        var secret = first.GetDataProtector("test").Protect("tea");
        Assert.Equal("tea", second.GetDataProtector("test").Unprotect(secret));
        var manager = second.GetRequiredService<IKeyManager>();
        manager.RevokeKey(Assert.Single(manager.GetAllKeys()).KeyId, "leaked");
        Assert.Throws<System.Security.Cryptography.CryptographicException>(() => third.GetDataProtector("test").Unprotect(secret));

        await Session.Keys.PutAsync("ring/keys/other", "<no"u8.ToArray(), cancellationToken: Stop);
        Assert.Contains("ring/keys/other", Assert.Throws<WetwareException>(manager.GetAllKeys).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_follow_the_keys_one_transaction_at_a_time()
    {
        await SetAsync(low: "1", high: "2");
        using var configuration = new ConfigurationManager();
        configuration.AddWetwareKeys(Session.Keys, static source => source.Timeout = TimeSpan.FromMinutes(2));
        await using var services = new ServiceCollection().Configure<Range>(configuration.GetSection("shop:range")).BuildServiceProvider();
        var (monitor, seen) = (services.GetRequiredService<IOptionsMonitor<Range>>(), Channel.CreateUnbounded<Range>());
        Assert.Equal(new() { Low = 1, High = 2 }, monitor.CurrentValue);
        using var listener = monitor.OnChange(range => seen.Writer.TryWrite(range));

        await SetAsync(low: "3", high: "4");
        Assert.Equal(new() { Low = 3, High = 4 }, await NextAsync(after: 2));
        await Session.Keys.DeleteAsync("config/Shop/Range:High", cancellationToken: Stop);
        Assert.Equal(new() { Low = 3 }, await NextAsync(after: 4));
        await SetAsync(low: "5", high: "6");
        ((IConfigurationRoot)configuration).Reload();
        Assert.Equal("6", configuration["shop:range:high"]);

        async Task<Range> NextAsync(int after) =>
            await seen.Reader.ReadAllAsync(Stop).FirstAsync(range => range.High != after || range.Low != after - 1, Stop);

        async Task SetAsync(string low, string high) =>
            await Session
                .Queues.Transaction()
                .Put("config/Shop/Range/Low", Encoding.UTF8.GetBytes(low))
                .Put("config/Shop/Range:High", Encoding.UTF8.GetBytes(high))
                .CommitAsync(Stop);
    }

    [Fact]
    public async Task Only_an_optional_source_starts_without_its_keys()
    {
        var (absent, failure) = (Session.Keys.In(new GroupId(ulong.MaxValue)), new TaskCompletionSource<Exception>());
        Assert.ThrowsAny<WetwareException>(() => new ConfigurationBuilder().AddWetwareKeys(absent).Build());
        using var configuration = new ConfigurationManager();
        configuration.AddWetwareKeys(absent, source => (source.Optional, source.OnError) = (true, error => failure.TrySetResult(error)));
        Assert.Contains("no group", (await failure.Task.WaitAsync(Stop)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cache_refuses_what_is_too_large_and_keeps_the_old_entry()
    {
        await using var instance = Instance("large");
        var cache = instance.GetRequiredService<IDistributedCache>();
        await cache.SetAsync("key", new byte[262_128], new() { AbsoluteExpiration = DateTimeOffset.MaxValue }, Stop);
        var failure = await Assert.ThrowsAsync<WetwareException>(() => cache.SetAsync("key", new byte[262_129], Stop));
        Assert.Equal(FailureReason.TooLarge, failure.Reason);
        Assert.Equal(262_128, (await cache.GetAsync("key", Stop))!.Length);
    }

    [Fact]
    public async Task The_key_manager_deletes_the_keys_that_it_chooses()
    {
        await using var instance = Instance("deleting");
        var ring = (XmlKeyManager)instance.GetRequiredService<IKeyManager>();
        var old = ring.CreateNewKey(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var kept = ring.CreateNewKey(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue);
        ring.RevokeKey(old.KeyId);
        Assert.True(ring.DeleteKeys(key => key.KeyId == old.KeyId));
        Assert.Equal(kept.KeyId, Assert.Single(ring.GetAllKeys()).KeyId);
        Assert.Equal(1, await Session.Keys.ListAsync("deleting/keys/", Stop).CountAsync(Stop));
    }

    private ServiceProvider Instance(string name)
    {
        var services = new ServiceCollection().AddSingleton(Session).AddLogging();
        services.AddWetwareCache($"{name}/cache/").AddSession().AddHybridCache();
        services.AddDataProtection().SetApplicationName(name).PersistKeysToWetware($"{name}/keys/");
        services.Configure<WetwareAdapterOptions>(static options =>
            options.CacheTimeout = options.KeyRingTimeout = TimeSpan.FromMinutes(2)
        );
        return services.BuildServiceProvider();
    }

    private sealed record Range
    {
        public int Low { get; set; }

        public int High { get; set; }
    }

    /// <summary>A response without a server. The session sets its cookie when the response starts.</summary>
    private sealed class StartedResponse : Microsoft.AspNetCore.Http.Features.HttpResponseFeature
    {
        public Func<Task> Start { get; private set; } = static () => Task.CompletedTask;

        public override void OnStarting(Func<object, Task> callback, object state) => Start = () => callback(state);
    }
}
