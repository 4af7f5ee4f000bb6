using System.Collections.Immutable;
using System.Drawing;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Xml.Linq;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Tests;

/// <summary>The hash codes that rewritten code sees depend on the virtual host, and on nothing in the process.</summary>
public sealed class HashTests
{
    private static readonly int[] s_numbers = [1, 2];

    /// <summary>Values whose real hash codes differ between processes, each with an equal value.</summary>
    private static readonly (object Value, object Equal)[] s_values =
    [
        Twice(static () => typeof(string)),
        Twice(static () => typeof(string).TypeHandle),
        Twice(static () => typeof(string).Module),
        Twice(static () => typeof(string).Assembly),
        Twice(static () => typeof(string).GetMethod(nameof(string.Clone))!),
        Twice(static () => typeof(string).GetProperty(nameof(string.Length))!),
        Twice(static () => typeof(string).GetField(nameof(string.Empty))!),
        Twice(static () => typeof(object).GetConstructor([])!),
        Twice(static () => new Func<object>("a".Clone)),
        Twice(static () => new IPEndPoint(IPAddress.Loopback, 1)),
        Twice(static () => new DnsEndPoint("site.example", 1)),
        Twice(static () => new Uri("a/b", UriKind.Relative)),
        Twice(static () => new CultureInfo("")),
        Twice(static () => TimeZoneInfo.Utc),
        Twice(static () => XName.Get("a", "b")),
        Twice(static () => BigInteger.Pow(3, 100)),
        Twice(static () => Int128.MaxValue),
        Twice(static () => 1..^2),
        Twice(static () => new Point(1, 2)),
        Twice(static () => s_numbers.AsMemory(1)),
        Twice(static () => new ArraySegment<int>(s_numbers)),
        Twice(static () => ImmutableArray<int>.Empty),
        Twice(static () => CancellationToken.None),
        (new Uri("http://user@SITE.example:80/%61#top"), new Uri("http://site.example/a")),
        (IPAddress.Parse("0:0::1"), IPAddress.IPv6Loopback),
        (default(IPNetwork), new IPNetwork(IPAddress.Any, 0)),
        (new HttpMethod("get"), HttpMethod.Get),
        (new Complex(0.0, 1), new Complex(-0.0, 1)),
        (new Vector2(0f, 1), new Vector2(-0f, 1)),
    ];

    [Fact]
    public void A_value_of_the_base_library_is_hashed_with_the_seed_of_the_host() =>
        Assert.All(s_values, static one => Assert.Distinct([HashOf(one.Value, 1), HashOf(one.Value, 2), one.Value.GetHashCode()]));

    [Fact]
    public void Equal_values_have_equal_hash_codes() => Assert.All(s_values, static one =>
        {
            Assert.True(one.Value.Equals(one.Equal));
            Assert.Equal(HashOf(one.Value, 1), HashOf(one.Equal, 1));
        });

    [Fact]
    public void A_hash_code_that_is_the_same_in_each_process_is_kept() =>
        Assert.All<object>([7, 1.5m, Guid.AllBitsSet, DateTime.UnixEpoch, new Version(1, 2), new OwnUri()], static value =>
            Assert.Equal(value.GetHashCode(), HashOf(value, 1))
        );

    [Fact]
    public void The_identity_of_an_object_that_tests_share_takes_no_random_number()
    {
        object[] shared = ["a literal of this test", Array.Empty<HashTests>(), typeof(HashTests), typeof(OwnUri).GetConstructor([])!];
        Assert.All(shared, static value => Assert.Equal(NumberAfter(null), NumberAfter(value)));
        Assert.NotEqual(NumberAfter(null), NumberAfter(new()));

        static int NumberAfter(object? value) => Within(hashSeed: 0, () =>
            {
                _ = EntropyHooks.Identity.GetHashCode(value);
                return VirtualHost.Current!.NextSeed();
            });
    }

    private static (object, object) Twice(Func<object> create) => (create(), create());

    private static int HashOf(object value, int hashSeed) => Within(hashSeed, () => EntropyHooks.GetHashCode(value));

    private static int Within(int hashSeed, Func<int> get)
    {
        VirtualHost.Current = new(default, seed: 1, hashSeed);
        try
        {
            return get();
        }
        finally
        {
            VirtualHost.Current = null;
        }
    }

    private sealed class OwnUri() : Uri("http://site.example/")
    {
        public override int GetHashCode() => 5;
    }
}
