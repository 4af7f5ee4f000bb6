using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Shop;
using Wetware.Client;
using Wetware.Linearizability;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>A user's whole application in the cluster simulator.</summary>
[Long]
public class ApplicationTests
{
    /// <summary>The one package that this assembly uses. Each run lists it.</summary>
    private static readonly Gap s_package = new(GapKinds.StaticFields, "Cronos");

    [Fact]
    public Task A_program_runs_with_its_name_settings_switches_controllers_and_files() =>
        RunAsync(
            static async cluster =>
            {
                var kiosk = cluster.StartProgram<ShopController>("kiosk", static builder =>
                    builder.ConfigureAppConfiguration(static (_, settings) => settings.AddInMemoryCollection([new("Shop:Name", "coffee")]))
                );
                await cluster.StartCopiesOfAsync<ShopController>(3);
                await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(9), SimulatedFaults.PowerLoss | SimulatedFaults.Wipe);
                await Task.Delay(1_000);
                using var http = new HttpClient();
                Assert.Equal("Shop tea true 3", await http.GetStringAsync(new Uri("http://node2/about")));
                Assert.Equal("Shop coffee true 3", await http.GetStringAsync(new Uri("http://kiosk/about")));
                Assert.Equal("green, black", await http.GetStringAsync(new Uri("http://kiosk/menu.txt")));
                await using var client = await cluster.ConnectAsync(new() { Namespace = "shop" });
                await client.Session.Queues.OpenAsync("orders");
                await kiosk.StopAsync();
            },
            Once with
            {
                Runs = 2,
            }
        );

    [Fact]
    public Task The_service_of_the_README_runs_on_the_lean_runtime_through_faults_and_a_restore() =>
        RunAsync(
            static async cluster =>
            {
                await cluster.StartCopiesOfAsync<Samples.Web.OrderWorker>(3);
                await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(5), SimulatedFaults.PowerLoss);
                await Assert.ThrowsAsync<InvalidOperationException>(() =>
                    cluster.Nodes[0].RunAsync(static node => Task.FromResult(node.IsReady))
                );
                await using var client = await cluster.ConnectAsync();
                await client.Session.Keys.PutAsync("kept", "tea"u8.ToArray());
                await cluster.RestoreAsync(await cluster.BackUpAsync());
                await using var restored = await cluster.ConnectAsync();
                Assert.Equal("tea"u8.ToArray(), (await restored.Session.Keys.GetAsync("kept"))!.Value.ToArray());
            },
            Once
        );

    [Fact]
    public Task Any_host_has_the_scenario_s_assembly_and_settings_as_its_application() =>
        RunAsync(static _ =>
        {
            Assert.Same(typeof(ApplicationTests).Assembly, System.Reflection.Assembly.GetEntryAssembly());
            Assert.Contains("tea", File.ReadAllText("appsettings.json"), StringComparison.Ordinal);
            File.Delete("appsettings.json");
            Assert.False(File.Exists("appsettings.json") || File.Exists("Shop.dll"));
            return Task.CompletedTask;
        });

    [Fact]
    public async Task Faults_hit_a_host_without_Wetware_only_on_request_and_a_run_lists_them()
    {
        var runs = await RunAsync(static async cluster =>
        {
            await cluster.StartNodesAsync(1);
            var worker = cluster.StartHost("worker", static (_, stop) => Task.Delay(Timeout.Infinite, stop));
            worker.IsSpared = false;
            cluster.StartHost("payments", static (_, stop) => Task.Delay(Timeout.Infinite, stop));
            var job = cluster.StartHost("job", static (_, _) => Task.CompletedTask);
            cluster.StartHost("mock", static (_, stop) => Task.Delay(Timeout.Infinite, stop)).IsSpared = true;
            await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(30), SimulatedFaults.Kill);
            Assert.Equal((true, false), (worker.IsRunning, job.IsRunning));
        });
        Assert.Equal(["node1", "worker"], runs[0].Faults.Select(static fault => fault.Host).Distinct().Order());
        Assert.Equal([new(GapKinds.HostWithoutFault, "payments"), new(GapKinds.HostWithoutFault, "job"), s_package], runs[0].Unchecked);
    }

    [Fact]
    public async Task A_consumer_in_a_worker_is_killed_and_charges_twice()
    {
        var found = await FailsAsync(ChargeAsync, Once with { Runs = 8 });
        Assert.Contains("Duplicate item", found.Message, StringComparison.Ordinal);

        static async Task ChargeAsync(SimulatedCluster cluster)
        {
            var charges = new List<byte>();
            await cluster.StartNodesAsync(1);
            await using var client = await cluster.ConnectAsync();
            var orders = await client.Session.Queues.OpenAsync("orders");
            await orders.PublishPooledAsync("1"u8);

            // Only the worker's death can repeat the charge.
            cluster.Nodes[0].IsSpared = true;
            cluster.StartHost("worker", WorkAsync);
            await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(9), SimulatedFaults.Kill);
            while ((await orders.StatsAsync()).Open > 0)
            {
                await Task.Delay(1_000);
            }

            Assert.Distinct(charges);

            async Task WorkAsync(SimulatedHost _, CancellationToken stop)
            {
                await using var own = await cluster.ConnectAsync();
                var queue = await own.Session.Queues.OpenAsync("orders", default, stop);
                await queue.ProcessAsync(HandleAsync, null, stop);
            }

            async ValueTask HandleAsync(QueueMessage message, CancellationToken stop)
            {
                charges.Add(message.Payload.Span[0]);
                await Task.Delay(5_000, stop);
            }
        }
    }

    [Fact]
    public async Task A_host_that_always_ends_before_the_faults_fails_a_strict_test_unless_it_is_spared_or_that_is_accepted()
    {
        var options = Once with { Runs = 10, Strict = true };
        await RunAsync(WorkAsync, options with { Strict = false });
        Assert.Matches(
            @"^no fault hit job in 10 runs.*Accepts = GapKinds.HostWithoutFault.For\(""job""\)",
            (await FailsAsync(WorkAsync, options with { Accepts = GapKinds.HostWithoutFault.For("other") })).Message
        );
        await RunAsync(WorkAsync, options with { Argument = "spared" });
        await RunAsync(WorkAsync, options with { Accepts = GapKinds.HostWithoutFault.For("job") });

        static async Task WorkAsync(SimulatedCluster cluster)
        {
            cluster.StartHost("before", static (_, _) => Task.CompletedTask);
            await Task.Delay(1_000);
            cluster.StartHost("server", static (_, stop) => Task.Delay(Timeout.Infinite, stop));
            cluster.StartHost("job", static (_, _) => Task.CompletedTask).IsSpared = cluster.Argument == "spared";
            await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(6), SimulatedFaults.Kill);
            cluster.StartHost("after", static (_, _) => Task.CompletedTask);
        }
    }

    [Fact]
    public async Task The_static_fields_of_the_application_start_anew_and_a_seed_still_repeats()
    {
        var runs = await RunAsync(VisitAsync, Once with { Runs = 3 });
        Assert.Equal(runs[2], (await RunAsync(VisitAsync, Once with { Seed = 3 }))[0]);
        await FailsAsync(VisitAsync, Once with { Runs = 2, Accepts = GapKinds.StaticFields });

        static Task VisitAsync(SimulatedCluster _)
        {
            Assert.Equal(["owner"], ShopController.Visitors);
            Assert.Equal((0, false), (Visits<int>.Count++, Visits<int>.Name.IsValueCreated));
            ShopController.Visitors.Add(Visits<int>.Name.Value);
            return Task.Delay(1 + ((new object().GetHashCode() ^ ShopController.Visitors.GetHashCode()) & 1023));
        }
    }

    [Fact]
    public async Task The_packages_of_the_application_are_listed_for_their_static_fields_and_those_of_Wetware_are_not()
    {
        var seen = new List<ClusterRun>();
        var runs = await RunAsync(ParseAsync, Once with { Runs = 2, OnRun = seen.Add });
        Assert.All(runs, static run => Assert.Equal([s_package], run.Unchecked));
        Assert.Equal(runs, seen);
        var accepted = await RunAsync(ParseAsync, Once with { Accepts = GapKinds.StaticFields });
        Assert.Equal([new(GapKinds.StaticFields, "all types")], accepted[0].Unchecked);

        static Task ParseAsync(SimulatedCluster _) => Task.FromResult(Cronos.CronExpression.Parse("0 0 * * *"));
    }

    [Fact]
    public async Task A_static_object_that_cannot_be_restored_starts_anew_too()
    {
        await RunAsync(
            static _ =>
            {
                Assert.False(Shutdown.Source.IsCancellationRequested);
                return Shutdown.Source.CancelAsync();
            },
            Once with
            {
                Runs = 2,
            }
        );
        await RunAsync(
            static async cluster =>
            {
                // The setter throws once the client has sent a request.
                Web.Client.Timeout = TimeSpan.FromSeconds(10);
                await cluster.StartCopiesOfAsync<ShopController>(1);
                Assert.Equal("green, black", await Web.Client.GetStringAsync(new Uri("http://node1/menu.txt")));
            },
            Once with
            {
                Runs = 2,
            }
        );
    }

    [Theory]
    [InlineData("lock 15")]
    [InlineData("lock 120")]
    [InlineData("lease 120")]
    [InlineData("key 120")]
    [InlineData("transaction 120")]
    public async Task A_fault_outlasts_the_lock_so_that_a_write_needs_its_fencing_token(string argument)
    {
        var found = await FailsAsync(WriteUnderLockAsync, Once with { Runs = 20, Argument = argument });
        var lines = found.Message.Split('\n');
        Assert.EndsWith("a stale holder has written", lines[0], StringComparison.Ordinal);
        var own = lines.Skip(2).TakeWhile(static line => line != "thrown:").ToList();
        Assert.Contains(own, static line => line.Contains("writes with token", StringComparison.Ordinal));
        Assert.Contains(own, static line => line.Contains("fault", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_caught_assertion_fails_the_run_unless_it_is_expected_or_accepted()
    {
        Assert.Contains("Accepts = GapKinds.CaughtAssertion", (await FailsAsync(SwallowAsync)).Message, StringComparison.Ordinal);
        var runs = await RunAsync(SwallowAsync, Once with { Accepts = GapKinds.CaughtAssertion });
        Assert.Equal([new(GapKinds.CaughtAssertion, "FailException"), s_package], runs[0].Unchecked);
        await RunAsync(static _ =>
            Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(static () => Task.Run(static () => Assert.Fail("expected")))
        );

        static async Task SwallowAsync(SimulatedCluster _) =>
            await Task.Run(static () => Assert.Fail("lost")).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [Fact]
    public Task An_assertion_may_be_polled_until_it_passes() =>
        RunAsync(static async _ =>
        {
            var work = Task.Delay(500);
            for (var left = 100; ; left--)
            {
                try
                {
                    Assert.True(work.IsCompleted);
                    return;
                }
                catch when (left > 0)
                {
                    await Task.Delay(100);
                }
            }
        });

    [Fact]
    public async Task A_dropped_task_and_a_failed_request_are_listed_and_a_bug_in_such_a_task_fails()
    {
        var runs = await RunAsync(static async cluster =>
        {
            await cluster.StartCopiesOfAsync<ShopController>(1);
            _ = Task.Delay(Timeout.Infinite);
            using var http = new HttpClient();
            using var response = await http.GetAsync(new Uri("http://node1/broken"));
        });
        Assert.Matches(
            @"^the task that nobody awaits at ApplicationTests\.cs:\d+ had not ended; a request to node1 threw NotSupportedException$",
            string.Join("; ", runs[0].Unchecked.Except([s_package]))
        );
        var report = (await FailsAsync(DropAsync, Once with { Accepts = GapKinds.UnobservedWork.For("ApplicationTests.cs:1") })).Message;
        var place = report.Split("Accepts = GapKinds.UnobservedWork.For(\"")[1].Split('"')[0];
        await RunAsync(DropAsync, Once with { Accepts = GapKinds.UnobservedWork.For(place) });

        static Task DropAsync(SimulatedCluster cluster)
        {
            _ = Task.Run(static () => throw new KeyNotFoundException());
            return Task.Delay(1_000);
        }
    }

    [Fact]
    public async Task A_pass_counts_the_statuses_of_its_requests_and_lists_status_500()
    {
        var runs = await RunAsync(static async cluster =>
        {
            await cluster.StartCopiesOfAsync<ShopController>(1);
            using var http = new HttpClient();
            foreach (var path in (string[])["about", "handled", "handled"])
            {
                using var response = await http.GetAsync(new Uri($"http://node1/{path}"));
            }
        });
        Assert.Equal([new("node1", 200, 1), new("node1", 500, 2)], runs[0].Responses);
        Assert.Contains(new(GapKinds.UnobservedWork, "a request to node1 got status 500"), runs[0].Unchecked);
    }

    [Fact]
    public async Task A_native_library_fails_only_a_strict_run()
    {
        Assert.Contains(
            "Accepts = GapKinds.ExternalCall.For(\"the native library libc\")",
            (await FailsAsync(CallAsync, Once with { Strict = true })).Message,
            StringComparison.Ordinal
        );
        await RunAsync(CallAsync, Once with { Strict = true, Accepts = GapKinds.ExternalCall.For("the native library libc") });
        var runs = await RunAsync(CallAsync);
        Assert.Equal([new(GapKinds.ExternalCall, "the native library libc"), s_package], runs[0].Unchecked);

        static Task CallAsync(SimulatedCluster _) => Task.FromResult(ShopController.ProcessId());
    }

    [Fact]
    public async Task An_assertion_that_would_end_the_process_fails_the_run()
    {
        var assertion = await FailsAsync(static _ => Task.Run(static () => System.Diagnostics.Trace.Assert(false, "too early")));
        Assert.Contains("Debug.Assert has failed: too early", assertion.Message, StringComparison.Ordinal);
    }

    private static async Task WriteUnderLockAsync(SimulatedCluster cluster)
    {
        var latest = 0UL;
        await cluster.StartNodesAsync(1);
        cluster.StartHost("first", WorkAsync);
        cluster.StartHost("second", WorkAsync);
        await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(20));
        await Task.Delay(1_000);

        async Task WorkAsync(SimulatedHost host, CancellationToken stop)
        {
            await using var client = await cluster.ConnectAsync();
            var way = cluster.Argument.Split(' ');
            var timeToLive = TimeSpan.FromSeconds(int.Parse(way[1], System.Globalization.CultureInfo.InvariantCulture));
            while (true)
            {
                var (token, release) = await TakeAsync(client.Session, way[0], timeToLive, stop);

                // A shorter lease must not hide the long one.
                await client.Session.Keys.PutAsync(
                    $"alive/{host.Name}",
                    "1"u8.ToArray(),
                    new() { TimeToLive = TimeSpan.FromSeconds(1) },
                    stop
                );
                await Task.Delay(2_000, stop);
                host.Logs.CreateLogger("Ledger")
                    .Log(LogLevel.Information, default, token, null, static (token, _) => $"writes with token {token}");
                latest = token > latest ? token : throw new InvalidOperationException("a stale holder has written");
                await release();
            }
        }
    }

    private static async Task<(ulong Token, Func<Task> Release)> TakeAsync(
        WetwareSession session,
        string way,
        TimeSpan timeToLive,
        CancellationToken stop
    )
    {
        if (way == "lock")
        {
            var held = await session.Locks.AcquireAsync("ledger", new() { TimeToLive = timeToLive }, stop);
            return (held.FencingToken, () => held.DisposeAsync().AsTask());
        }

        if (way == "lease")
        {
            var lease = await session.Locks.TryLeaseAsync("ledger", Timeout.InfiniteTimeSpan, new() { TimeToLive = timeToLive }, stop);
            return (lease!.FencingToken, () => session.Locks.ReleaseAsync("ledger", lease.Id, stop));
        }

        while (await session.Keys.GetAsync("ledger", stop) is not null)
        {
            await Task.Delay(500, stop);
        }

        // If another instance gets there first, this throws and the program restarts.
        if (way == "key")
        {
            await session.Keys.PutAsync("ledger", "1"u8.ToArray(), new() { ExpectedRevision = 0, TimeToLive = timeToLive }, stop);
        }
        else
        {
            await session.Queues.Transaction().Expect("ledger", 0).Put("ledger", "1"u8.ToArray(), timeToLive).CommitAsync(stop);
        }

        var revision = (await session.Keys.GetAsync("ledger", stop))?.Revision ?? throw new IOException("the key has expired");
        return (revision, () => session.Keys.DeleteAsync("ledger", revision, stop));
    }

    private static class Visits<T>
    {
        public static readonly Lazy<string> Name = new(static () => typeof(T).Name);

        public static int Count { get; set; }
    }

    private static class Shutdown
    {
        public static readonly CancellationTokenSource Source = new();
    }

    private static class Web
    {
        public static readonly HttpClient Client = new();
    }
}
