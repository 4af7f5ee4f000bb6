using System.Linq.Expressions;
using System.Net;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>What a test's function captures starts anew in each run, or the pass names it.</summary>
public sealed class CapturedObjectTests
{
    private readonly Connections _connections = new();

    [Fact]
    public void A_race_at_the_first_use_of_a_field_is_found() =>
        Fails(
            async () => Assert.Single((await Task.WhenAll(Task.Run(_connections.Get), Task.Run(_connections.Get))).Distinct()),
            Small with
            {
                Programs = 20,
            }
        );

    [Fact]
    public void Fields_and_variables_start_anew_unless_the_test_wants_to_keep_them()
    {
        var runs = 0;
        Assert.DoesNotContain(Passes(UseAsync).Unchecked, IsCaptured);
        Assert.Contains(
            "the captured runs kept its state",
            Fails(UseAsync, Small with { Accepts = GapKinds.CapturedObject }),
            StringComparison.Ordinal
        );

        Task UseAsync() => Task.Run(() => Assert.Equal((0, true), (runs++, _connections.Ports.Add(80))));
    }

    [Fact]
    public void A_counter_picks_the_variant_of_a_scenario()
    {
        var next = 0;
        Assert.Contains(
            "the run began with the captured next = ",
            Fails(CountAsync, Small with { Programs = 50 }),
            StringComparison.Ordinal
        );

        async Task CountAsync()
        {
            var (isRacy, count) = (next++ % 10 == 7, 0);
            await InParallelAsync(Add, Add);
            Assert.Equal(2, count);

            void Add() => _ = isRacy ? count++ : Interlocked.Increment(ref count);
        }
    }

    [Fact]
    public void A_test_may_still_rely_on_the_reset_which_is_listed()
    {
        var (runs, published) = (0, 0);
        var summary = Passes(async () =>
        {
            Assert.Equal(0, runs++);
            var data = 0;
            await InParallelAsync(
                () =>
                {
                    data = 1;
                    Interlocked.Increment(ref published);
                },
                () => Assert.True(Volatile.Read(ref published) == 0 || data == 1)
            );
        });
        Assert.Equal(
            ["counter, with which every schedule fails at runs = 1", "published", "runs"],
            summary.Unchecked.Select(static gap => gap.Name)
        );
    }

    [Fact]
    public void A_stream_and_a_collection_that_the_test_reads_afterwards_keep_their_state_and_are_named()
    {
        using var log = new MemoryStream();
        var (seen, id) = (new HashSet<int>(), 0);
        var summary = Passes(() =>
        {
            log.WriteByte(1);
            return Task.Run(() => Assert.True(seen.Add(++id)));
        });
        Assert.Equal(summary.Runs, seen.Count);
        Assert.Equal(["id", "log (with a MemoryStream)", "seen"], summary.Unchecked.Where(IsCaptured).Select(static gap => gap.Name));
    }

    [Fact]
    public void A_static_client_starts_anew_and_other_thread_safe_objects_are_named()
    {
        var cookies = new CookieContainer();
        var summary = Passes(() =>
            Task.Run(() =>
            {
                Assert.Empty(Web.Client.DefaultRequestHeaders);
                Web.Client.DefaultRequestHeaders.Add("a", "b");
                Web.Client.BaseAddress = new("http://localhost/");
                Web.Client.Send(new(), CancellationToken.None);
                Web.Cookies.Add(cookies.GetAllCookies());
            })
        );
        Assert.Equal(
            ["Web (with a CookieContainer)", "cookies (with a CookieContainer)"],
            summary
                .Unchecked.Where(static gap => gap.Kind is GapKinds.StaticFields or GapKinds.CapturedObject)
                .Select(static gap => gap.Name)
        );
    }

    [Fact]
    public void A_captured_expression_refers_to_the_rewritten_members()
    {
        Expression<Func<Connections, bool>> isNew = one => one.Ports.Add(80) && one.Get() != null;
        Passes(() => Task.Run(() => Assert.True(isNew.Compile(preferInterpretation: true)(new()))), Small with { Programs = 1 });
    }

    private static bool IsCaptured(Gap gap) => gap.Kind == GapKinds.CapturedObject;

    private static class Web
    {
        public static readonly HttpClient Client = new(new Races.EchoHandler());
        public static readonly CookieContainer Cookies = new();
    }

    private sealed class Connections
    {
        private object? _one;

        public HashSet<int> Ports { get; } = [];

        public object Get() => _one ??= new();
    }
}
