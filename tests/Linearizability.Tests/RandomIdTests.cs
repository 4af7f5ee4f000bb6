using System.Collections.Concurrent;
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
