using System.Security.Cryptography;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;
using Wetware.Client;
using Wetware.Core;
using Wetware.Extensions;
using Wetware.Host.Tests.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Extensions;

/// <summary>
/// The same random operations go to our cache and to Microsoft's cache for Redis. After each, both must have given the same result or
/// exception, and the entry must have the same remaining life, in whole hours.
/// </summary>
[Long]
public class RedisComparisonTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static readonly string[] s_keys = ["a", "A", "", "ü/ *", "#1", new string('k', 2000), new string('k', 2001)];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private KeyClient Keys => fixture.Node.Session.Keys;

    [Fact]
    public async Task Both_caches_answer_and_expire_alike()
    {
        using var server = await RedisServer.StartAsync(Stop);
        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{server.Address},connectTimeout=60000,syncTimeout=60000");
        using var theirs = new RedisCache(
            new RedisCacheOptions { ConnectionMultiplexerFactory = () => Task.FromResult<IConnectionMultiplexer>(connection) }
        );
        await using var services = new ServiceCollection().AddSingleton(Keys).AddWetwareCache().BuildServiceProvider();
        var (ours, redis, random) = (services.GetRequiredService<IDistributedCache>(), connection.GetDatabase(), new Prng(Property.Seed()));
        for (var step = 0; step < 300; step++)
        {
            var key = s_keys[random.Between(0, s_keys.Length - 1)];
            var operation = Draw(ref random, key);
            Assert.Equal((step, await ResultAsync(operation, theirs)), (step, await ResultAsync(operation, ours)));
            if (await redis.HashGetAsync(key, ["absexp", "sldexp"]) is var times && times[0] == -1 && times[1] == -1)
            {
                // The one known difference: in the Redis cache, an entry without an expiration inherits that of the entry that it replaces.
                await redis.KeyPersistAsync(key);
            }

            var stored =
                key.Length > 1000 || key.StartsWith('#')
                    ? "#" + Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(key)))
                    : key;
            var entry = await Keys.GetAsync("cache/" + stored, Stop);
            Assert.Equal(
                (step, await redis.KeyExistsAsync(key), Hours(await redis.KeyTimeToLiveAsync(key))),
                (step, entry is not null, Hours(entry?.Expires - DateTimeOffset.UtcNow))
            );
            if (entry?.Expires is not null && random.Chance(0.5))
            {
                // As if time had passed, so that a refresh has a visible effect.
                await redis.KeyExpireAsync(key, TimeSpan.FromHours(1));
                await Keys.PutAsync(entry.Key, entry.Value, new() { TimeToLive = TimeSpan.FromHours(1) }, Stop);
            }
        }
    }

    private static double? Hours(TimeSpan? time) => time is { } some ? Math.Round(some.TotalHours) : null;

    private static TimeSpan? DrawTime(ref Prng random) => random.Chance(0.5) ? TimeSpan.FromHours(random.Between(2, 9)) : null;

    private static Func<IDistributedCache, Task<byte[]?>> Draw(ref Prng random, string key)
    {
        var value = Enumerable.Repeat((byte)random.Next(), random.Chance(0.1) ? 100_000 : random.Between(0, 3)).ToArray();
        var options = new DistributedCacheEntryOptions
        {
            AbsoluteExpiration = DateTimeOffset.UtcNow + (random.Chance(0.1) ? TimeSpan.FromHours(-1) : DrawTime(ref random)),
            AbsoluteExpirationRelativeToNow = DrawTime(ref random),
            SlidingExpiration = DrawTime(ref random),
        };
        return random.Between(0, 10) switch
        {
            0 or 1 => cache => cache.GetAsync(key, Stop),
            2 => cache => Task.FromResult(cache.Get(key)),
            3 or 4 => cache => AfterAsync(cache.SetAsync(key, value, options, Stop)),
            5 => cache => After(() => cache.Set(key, value, options)),
            6 => cache => AfterAsync(cache.RefreshAsync(key, Stop)),
            7 => cache => After(() => cache.Refresh(key)),
            8 => cache => value.Length == 1 ? After(() => cache.Remove(key)) : AfterAsync(cache.RemoveAsync(key, Stop)),
            9 => cache => AfterAsync(cache.SetAsync(key, value.Length == 1 ? value : null!, null!, Stop)),
            _ => cache => value.Length == 1 ? cache.GetAsync(null!, Stop) : cache.GetAsync(key, new CancellationToken(canceled: true)),
        };

        static Task<byte[]?> After(Action action)
        {
            action();
            return Task.FromResult<byte[]?>(null);
        }

        static async Task<byte[]?> AfterAsync(Task task)
        {
            await task;
            return null;
        }
    }

    private static async Task<string> ResultAsync(Func<IDistributedCache, Task<byte[]?>> operation, IDistributedCache cache)
    {
        try
        {
            return await operation(cache) is { } value ? $"{value.Length} bytes, {Convert.ToHexString(SHA256.HashData(value))}" : "nothing";
        }
        catch (OperationCanceledException)
        {
            return "cancelled";
        }
        catch (ArgumentException failure)
        {
            return failure.GetType().Name;
        }
    }
}
