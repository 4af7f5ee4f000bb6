using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Tests;

/// <summary>A class is its own sequential specification.</summary>
public sealed class WithoutModelTests
{
    private static readonly ExploreOptions s_brief = Scenarios.Small with { Programs = 15, Schedules = 10 };
    private static readonly ExploreOptions s_search = Scenarios.Small with { Programs = 300, ShrinkSchedules = 2_000 };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void An_overdraft_is_shown_as_a_table_with_its_deposit_and_replays()
    {
        var report = Fails(AccountOf(isAtomic: false));
        Assert.Matches(
            @"^not linearizable.*\n +\| client 0 +\| client 1 +\|\n.*\n.*Deposit\(\d+\) -> ok.*\n.*\n.*WithdrawAsync\(\d+\) -> ok.*WithdrawAsync\(\d+\) -> ok",
            report
        );
        Assert.Contains("the result is: throws InvalidOperationException", report, StringComparison.Ordinal);
        Assert.Equal(report, Fails(AccountOf(isAtomic: false)));
        Assert.Empty(AccountOf(isAtomic: true).Explore(s_brief, Stop).Unchecked);
    }

    [Fact]
    public void The_counterexample_of_a_recorded_overdraft_keeps_its_deposit_too()
    {
        var account = Model.Create<int, int, bool>(0, static (balance, change) =>
            balance + change < 0 ? (balance, false) : (balance + change, true)
        );
        Assert.Equal(
            [0, 1, 2],
            account.Check([new(0, 100, true, 1, 2), new(0, -30, true, 3, 6), new(1, -80, true, 4, 5)], null, Stop).Counterexample
        );
    }

    [Fact]
    public void Objects_without_equality_are_compared_by_which_calls_share_them()
    {
        var racy = Linearizable.Of(static () => new StrongBox<object>()).Operation(static box => box.Value ??= new());
        Assert.Contains("the same object as call 1", Fails(racy), StringComparison.Ordinal);
        Linearizable.Of(static () => Task.FromResult(new Lazy<object>())).Operation(static lazy => lazy.Value).Explore(s_brief, Stop);
    }

    [Fact]
    public void A_returned_part_may_change_before_its_caller_reads_it() =>
        Linearizable
            .Of(static () => new ConcurrentDictionary<Key, Account>())
            .Operation(static (ConcurrentDictionary<Key, Account> all, Key key) => all.GetOrAdd(key, new Account(isAtomic: true)))
            .Operation(
                static (ConcurrentDictionary<Key, Account> all, Key key, int amount) =>
                    all.GetOrAdd(key, new Account(isAtomic: true)).Deposit(amount)
            )
            .Explore(s_brief, Stop);

    [Fact]
    public void A_call_may_block_only_where_it_blocks_with_one_thread()
    {
        Linearizable
            .Of(static () => Channel.CreateUnbounded<int>())
            .Operation(static channel => channel.Writer.TryWrite(1))
            .Operation(static channel => channel.Reader.ReadAsync(CancellationToken.None))
            .Explore(s_brief, Stop);
        var locks = Linearizable
            .Of(static () => (First: new Lock(), Second: new Lock()))
            .Operation(static both => Nest(both.First, both.Second))
            .Operation(static both => Nest(both.Second, both.First));
        Assert.StartsWith("deadlock", Fails(locks), StringComparison.Ordinal);

        static void Nest(Lock outer, Lock inner)
        {
            using var held = outer.EnterScope();
            inner.EnterScope().Dispose();
        }
    }

    [Fact]
    public void A_class_that_is_not_deterministic_is_refused()
    {
        var test = Linearizable.Of(static () => new object()).Operation(static _ => Guid.NewGuid());
        var coin = Linearizable.Of(static () => new object()).Operation(static _ => Random.Shared.Next(2) == 0 ? null : "heads");
        Assert.Contains(
            "not deterministic",
            Assert.Throws<InvalidOperationException>(() => coin.Explore(s_brief, Stop)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "not deterministic",
            Assert.Throws<InvalidOperationException>(() => test.Fuzz(null, Stop)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Long]
    public void Real_threads_find_the_overdraft_too()
    {
        var options = new FuzzOptions
        {
            Seed = 1,
            ShrinkTimeout = TimeSpan.FromSeconds(1),
            ReportFolder = null,
        };

        // A mere yield lets calls overlap only while a second core is free.
        Assert.Throws<LinearizabilityException>(() => AccountOf(isAtomic: false, isSlow: true).Fuzz(options, Stop));
        Assert.NotEqual(0, AccountOf(isAtomic: true).Fuzz(options with { Programs = 10 }, Stop).OverlappingRuns);
    }

    [Fact]
    [Long]
    public void The_seed_of_a_property_fixes_its_program_and_its_schedule()
    {
        var config = Config.QuickThrowOnFailure.WithReplay(7, 11).WithQuietOnSuccess(true);
        AccountOf(isAtomic: true).ToProperty().Check(config.WithMaxTest(3));
        Assert.Contains("interleaving:", Report(), StringComparison.Ordinal);
        Assert.Equal(Report(), Report());

        string Report() =>
            Assert.ThrowsAny<Exception>(() => AccountOf(isAtomic: false).ToProperty(s_brief).Check(config)).Message.Split("replay:")[0];
    }

    [Fact]
    [Long]
    public void The_default_budget_counts_steps_and_an_explicit_count_is_kept()
    {
        var slow = Linearizable
            .Of(static () => new int[1])
            .Operation(static counts =>
            {
                for (var i = 0; i < 5_000; i++)
                {
                    Interlocked.Increment(ref counts[0]);
                }
            })
            .Invariant(static counts => counts[0] % 5_000 == 0);
        var summary = slow.Explore(new() { Seed = 1 }, Stop);
        Assert.InRange(summary.Runs, 20, 1_499);
        Assert.Equal(summary, slow.Explore(new() { Seed = 1 }, Stop));
        Assert.Equal(150, AccountOf(isAtomic: true).Explore(s_brief, Stop).Runs);

        // Only a search that its budget has cut short says so, and its advice ends that.
        Assert.Contains("set Programs = 1500", summary.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("short search", slow.Explore(new() { Seed = 1, Programs = 2 }, Stop).ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(
            "short search",
            AccountOf(isAtomic: true).Explore(new() { Seed = 1 }, Stop).ToString(),
            StringComparison.Ordinal
        );
    }

    private static string Fails<T>(Linearizable<T> test) =>
        Assert.Throws<LinearizabilityException>(() => test.Explore(s_search, Stop)).Message;

    private static Linearizable<Account> AccountOf(bool isAtomic, bool isSlow = false)
    {
        var amounts = Gen.Choose(1, 2).ToArbitrary();
        return Linearizable
            .Of(() => new Account(isAtomic, isSlow))
            .Operation(amounts, static (account, amount) => account.Deposit(amount))
            .Operation(amounts, static (account, amount) => account.WithdrawAsync(amount));
    }

    /// <summary>FsCheck generates only public types.</summary>
    public sealed record Key(string Name);

    private sealed class Account(bool isAtomic, bool isSlow = false)
    {
        private readonly Lock _gate = new();
        private int _balance;

        public void Deposit(int amount) => Interlocked.Add(ref _balance, amount);

        public async Task WithdrawAsync(int amount)
        {
            var isCovered = Volatile.Read(ref _balance) >= amount;
            await Task.Yield();
            await (isSlow ? Task.Delay(1) : Task.CompletedTask);
            lock (_gate)
            {
                isCovered = isAtomic ? Volatile.Read(ref _balance) >= amount : isCovered;
                Deposit(isCovered ? -amount : throw new InvalidOperationException("overdrawn"));
            }
        }
    }
}
