using FsCheck;
using FsCheck.Fluent;
using Wetware.Testing;
using Property = Wetware.Testing.Property;

namespace Wetware.Core.Tests;

public class TokenBucketTests
{
    [Fact]
    public void No_span_of_time_sees_more_than_its_rate_and_a_burst_however_tokens_are_asked_for() =>
        Property.Check(
            Traffic.Of(from burst in Gen.Choose(0, 38) from rate in Gen.Choose(Math.Max(0, burst - 20), 38) select (rate, burst)),
            traffic =>
            {
                var now = traffic.Start;
                var bucket = new TokenBucket(traffic.Rate, traffic.Burst, now);
                var passed = new List<(TimeSpan At, long Tokens)>();
                foreach (var ask in traffic.Asks)
                {
                    now += traffic.Rest(ask);
                    var tokens = traffic.Tokens(ask);
                    if (ask.Waits)
                    {
                        now += bucket.Take(tokens, now);
                        passed.Add((now, tokens));
                    }
                    else if (bucket.TryTake(tokens, now))
                    {
                        passed.Add((now, tokens));
                    }
                }

                AssertBounded(passed, traffic.Rate, traffic.Burst);
            }
        );

    [Fact]
    public void Repeated_requests_pass_exactly_when_the_rate_allows_them() =>
        Property.Check(Traffic.Of(Gen.Choose(0, 20).Two().Select(bits => (bits.Item1, bits.Item2))), traffic =>
        {
            var now = traffic.Start;
            var bucket = new TokenBucket(traffic.Rate, traffic.Burst, now);
            foreach (var ask in traffic.Asks)
            {
                var tokens = traffic.Tokens(ask);
                var twin = bucket;
                var wait = twin.Take(tokens, now);
                Assert.True(wait.TotalSeconds <= (traffic.Burst + tokens) / (double)traffic.Rate, $"{wait} for {tokens}");
                if (wait > TimeSpan.Zero)
                {
                    Assert.False(bucket.TryTake(tokens, now));
                    var early = bucket;
                    Assert.False(early.TryTake(tokens, now + wait - TimeSpan.FromTicks(1)));
                }

                now += wait;
                Assert.True(bucket.TryTake(tokens, now));
            }
        });

    [Fact]
    public void A_caller_that_never_pauses_gets_the_full_rate() =>
        Property.Check(Traffic.Of(from rate in Gen.Choose(0, 30) from burst in Gen.Choose(7, 20) select (rate, burst)), traffic =>
        {
            var (now, total) = (TimeSpan.Zero, 0L);
            var bucket = new TokenBucket(traffic.Rate, traffic.Burst, now);
            foreach (var ask in traffic.Asks)
            {
                now += bucket.Take(traffic.Tokens(ask), now);
                total += traffic.Tokens(ask);
            }

            // The last wait is rounded up to a tick.
            Assert.True((Int128)total * TimeSpan.TicksPerSecond >= (Int128)traffic.Rate * (now.Ticks - 1), $"{total} in {now}");
        });

    [Fact]
    public void A_long_pause_allows_at_most_one_burst()
    {
        var bucket = new TokenBucket(tokensPerSecond: 10, tokensMax: 3, TimeSpan.Zero);
        foreach (var now in new[] { TimeSpan.Zero, TimeSpan.FromHours(1), TimeSpan.MaxValue })
        {
            Assert.True(bucket.IsFull(now));
            Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => bucket.TryTake(1, now)));
            Assert.False(bucket.IsFull(now));
        }
    }

    [Fact]
    public void A_clock_that_goes_back_changes_nothing()
    {
        var bucket = new TokenBucket(tokensPerSecond: 10, tokensMax: 1, TimeSpan.FromSeconds(9));
        Assert.True(bucket.TryTake(1, TimeSpan.FromSeconds(9)));
        Assert.False(bucket.TryTake(1, TimeSpan.FromSeconds(3)));
        Assert.False(bucket.TryTake(1, TimeSpan.FromSeconds(9.099)));
        Assert.True(bucket.TryTake(1, TimeSpan.FromSeconds(9.1)));
    }

    [Fact]
    public void A_request_cannot_exceed_the_size_of_the_bucket()
    {
        var bucket = new TokenBucket(tokensPerSecond: 10, tokensMax: 3, TimeSpan.Zero);
        Assert.Throws<InvariantException>(() => bucket.Take(4, TimeSpan.Zero));
        Assert.Throws<InvariantException>(() => bucket.TryTake(0, TimeSpan.Zero));
    }

    /// <summary>Checks every period between two passed requests, including both ticks, with integers.</summary>
    private static void AssertBounded(List<(TimeSpan At, long Tokens)> passed, long rate, long burst)
    {
        for (var first = 0; first < passed.Count; first++)
        {
            var sum = (Int128)0;
            for (var last = first; last < passed.Count; last++)
            {
                sum += passed[last].Tokens;
                var allowed = ((Int128)rate * ((passed[last].At - passed[first].At).Ticks + 1)) + ((Int128)burst * TimeSpan.TicksPerSecond);
                Assert.True(
                    sum * TimeSpan.TicksPerSecond <= allowed,
                    $"{sum} tokens where {allowed / TimeSpan.TicksPerSecond} are allowed"
                );
            }
        }
    }

    /// <summary>
    /// A request. <c>Rest</c> is the pause before it, in thousandths of twice the time that refills the bucket. <c>Share</c> is its size,
    /// in thousandths of the capacity.
    /// </summary>
    private sealed record Ask(int Rest, int Share, bool Waits);

    /// <summary>A bucket and its requests.</summary>
    private sealed record Traffic(long Rate, long Burst, TimeSpan Start, Ask[] Asks)
    {
        public long Tokens(Ask ask) => 1 + (long)((Int128)(Burst - 1) * ask.Share / 1_000);

        public TimeSpan Rest(Ask ask) => TimeSpan.FromSeconds(ask.Rest / 1_000.0 * 2 * Burst / Rate);

        /// <param name="bits">The base-2 logarithms of the rate and of the capacity.</param>
        public static Arbitrary<Traffic> Of(Gen<(int Rate, int Burst)> bits) =>
            Arb.From(
                from size in bits
                from start in Gen.Choose(0, int.MaxValue)
                from asks in s_asks
                select new Traffic(1L << size.Rate, 1L << size.Burst, TimeSpan.FromTicks(start * 512L), asks),
                traffic => Shrinking.List(traffic.Asks, Simpler).Select(asks => traffic with { Asks = asks })
            );

        private static readonly Gen<Ask[]> s_asks = (
            from rest in Gen.Frequency((1, Gen.Constant(0)), (2, Gen.Choose(0, 1_000)))
            from share in Gen.Choose(0, 1_000)
            from waits in Gen.Elements(true, false)
            select new Ask(rest, share, waits)
        ).ArrayOf();

        private static IEnumerable<Ask> Simpler(Ask ask) =>
            Shrinking
                .Number(ask.Rest)
                .Select(rest => ask with { Rest = rest })
                .Concat(Shrinking.Number(ask.Share).Select(share => ask with { Share = share }));

        public override string ToString() =>
            $"{Rate} tokens a second, {Burst} at once:\n"
            + string.Join('\n', Asks.Select(ask => $"    {ask} takes {Tokens(ask)} after {Rest(ask)}"));
    }
}
