using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;
using Wetware.Host.Tests.Extensions;
using Wetware.Testing;

namespace Wetware.Orleans.Tests;

[Long]
public class RedisComparisonTests
{
    [Fact]
    public async Task The_same_calls_give_the_same_results_as_the_providers_for_Redis()
    {
        var stop = TestContext.Current.CancellationToken;
        using var redis = await RedisServer.StartAsync(stop);
        await using var cluster = await TestCluster.StartAsync(cancellationToken: stop);
        using var ours = Providers.On(cluster.Session);
        using var theirs = await ConnectAsync(ConfigurationOptions.Parse(redis.Address), stop);
        var seed = (int)Property.Seed();
        var expected = new RandomCalls(theirs, seed, stop);
        var actual = new RandomCalls(ours, seed, stop);
        var seen = new HashSet<string>();
        for (var step = 0; step < 3_000; step++)
        {
            var right = await expected.NextAsync();
            var result = await actual.NextAsync();
            Assert.True(right == result, $"step {step} of seed {seed}\nRedis:   {right}\nWetware: {result}");
            seen.Add(result);
        }

        Assert.Superset(
            new HashSet<string> { "conflict", "insert True", "insert False", "update True", "update False", "remove True", "remove False" },
            seen
        );
    }

    private static async Task<Providers> ConnectAsync(ConfigurationOptions server, CancellationToken stop)
    {
        var redis = new Providers(silo =>
        {
            silo.UseRedisClustering(options => options.ConfigurationOptions = server);
            silo.UseRedisReminderService(options => options.ConfigurationOptions = server);
            silo.AddRedisGrainStorageAsDefault(options =>
            {
                options.ConfigurationOptions = server;
                options.DeleteStateOnClear = true;
            });
        });
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        ((ILifecycleParticipant<ISiloLifecycle>)redis.Storage).Participate(lifecycle);
        await lifecycle.OnStart(stop);
        await redis.Members.InitializeMembershipTableAsync(tryInitTableVersion: true, stop);
        await redis.Reminders.StartAsync(stop);
        return redis;
    }
}
