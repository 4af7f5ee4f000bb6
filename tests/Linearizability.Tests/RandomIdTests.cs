using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Wetware.Linearizability.Tests;

/// <summary>Random values are compared by which calls share them.</summary>
public sealed class RandomIdTests
{
    private static readonly ExploreOptions s_thorough = Classes.Brief with { Programs = 100 };

    public enum Source
    {
        Guid,
        Number,
        Secret,
        Code,
    }

    [Theory]
    [InlineData(Source.Guid)]
    [InlineData(Source.Number)]
    [InlineData(Source.Secret)]
    [InlineData(Source.Code)]
    public void Two_receipts_must_not_share_an_id(Source source)
    {
        Assert.Contains("a random value that no earlier call has given in Id", Classes.Fails(TestOf(false)), StringComparison.Ordinal);
        Classes.Passes(TestOf(true));

        Linearizable<Till> TestOf(bool isCorrect) => Linearizable.Of(() => new Till(source, isCorrect)).Operation(till => till.Pay());
    }

    [Fact]
    public void A_token_must_not_be_created_twice()
    {
        Assert.Contains("the same random value as call", Classes.Fails(TestOf(false)), StringComparison.Ordinal);
        Classes.Passes(TestOf(true), s_thorough);

        static Linearizable<Tokens> TestOf(bool isCorrect) =>
            Linearizable
                .Of(() => new Tokens(isCorrect))
                .Operation((Tokens tokens, bool user) => tokens.Get(user))
                .Operation((Tokens tokens, bool user) => tokens.Revoke(user));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    [InlineData(1_000)]
    public void Values_may_be_equal_by_chance(int sides) =>
        Classes.Passes(
            Linearizable.Of(static () => new int[1]).Operation(rolls => (Interlocked.Increment(ref rolls[0]), Random.Shared.Next(sides))),
            s_thorough
        );

    [Fact]
    public void A_list_of_random_ids_must_not_lose_one()
    {
        Assert.StartsWith("not linearizable", Classes.Fails(TestOf(false)), StringComparison.Ordinal);
        Classes.Passes(TestOf(true));

        static Linearizable<Orders> TestOf(bool isCorrect) =>
            Linearizable.Of(() => new Orders(isCorrect)).Operation(orders => orders.Place()).Operation(orders => orders.All);
    }

    [Fact]
    public void A_number_is_compared_beside_a_random_word_and_a_time()
    {
        Assert.StartsWith("not linearizable", Classes.Fails(TestOf(false)), StringComparison.Ordinal);
        Classes.Passes(TestOf(true), s_thorough);

        static Linearizable<int[]> TestOf(bool isCorrect) =>
            Linearizable
                .Of(static () => new int[1])
                .Operation(async last =>
                {
                    await Task.Delay(700, CancellationToken.None);
                    return $"R-{(isCorrect ? Interlocked.Increment(ref last[0]) : ++last[0])}-{Guid.NewGuid()} {DateTime.UtcNow:O}";
                });
    }

    [Fact]
    public void A_separator_may_occur_by_chance() =>
        Classes.Passes(
            Linearizable
                .Of(static () => new int[1])
                .Operation(last =>
                    $"{Interlocked.Increment(ref last[0])} {Random.Shared.Next()}{(Random.Shared.Next(200) == 0 ? "/" : "")}"
                ),
            s_thorough
        );

    [Fact]
    public void An_id_from_the_clock_must_be_unique()
    {
        Assert.Contains("that no earlier call has given", Classes.Fails(TestOf(false)), StringComparison.Ordinal);
        Classes.Passes(TestOf(true), s_thorough);

        static Linearizable<Flakes> TestOf(bool isCorrect) => Linearizable.Of(() => new Flakes(isCorrect)).Operation(ids => ids.Next());
    }

    [Fact]
    public void Calls_may_share_a_time() =>
        Classes.Passes(
            Linearizable
                .Of(static () => new int[1])
                .Operation(async last =>
                {
                    await Task.Delay(10, CancellationToken.None);
                    return (Interlocked.Increment(ref last[0]), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
                }),
            s_thorough
        );

    private sealed record Receipt(string Id, DateTime Time);

    private sealed class Till(Source source, bool isCorrect)
    {
        private volatile string _last = "";

        public Receipt Pay()
        {
            var id = source switch
            {
                Source.Guid => $"{Guid.NewGuid()}",
                Source.Number => $"{Random.Shared.NextInt64()}",
                Source.Secret => RandomNumberGenerator.GetHexString(32),
                _ => $"{Random.Shared.Next(1_000_000)}",
            };
            _last = id;
            return new(isCorrect ? id : _last, DateTime.UtcNow);
        }
    }

    private sealed class Orders(bool isCorrect)
    {
        private ImmutableList<Guid> _all = [];

        public ImmutableList<Guid> All => Volatile.Read(ref _all);

        public void Place()
        {
            if (isCorrect)
            {
                ImmutableInterlocked.Update(ref _all, static all => all.Add(Guid.NewGuid()));
            }
            else
            {
                Volatile.Write(ref _all, All.Add(Guid.NewGuid()));
            }
        }
    }

    private sealed class Flakes(bool isCorrect)
    {
        private long _count;

        public long Next()
        {
            var count = Interlocked.Increment(ref _count);
            return (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() << 12) + (isCorrect ? count : Volatile.Read(ref _count));
        }
    }

    private sealed class Tokens(bool isCorrect)
    {
        private readonly ConcurrentDictionary<bool, Guid> _tokens = [];

        public Guid Get(bool user)
        {
            if (isCorrect)
            {
                return _tokens.GetOrAdd(user, static _ => Guid.NewGuid());
            }

            return _tokens.TryGetValue(user, out var token) ? token : _tokens[user] = Guid.NewGuid();
        }

        public void Revoke(bool user) => _tokens.TryRemove(user, out _);
    }
}
