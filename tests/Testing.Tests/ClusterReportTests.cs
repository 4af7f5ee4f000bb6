using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>What the report of a failed simulation says.</summary>
[Long]
public class ClusterReportTests
{
    [Fact]
    public async Task A_hang_names_the_ports_that_still_refuse_and_a_listener_on_loopback()
    {
        var found = await FailsAsync(ConnectAsync, Once with { TimeLimit = TimeSpan.FromSeconds(10) });
        Assert.Matches(
            @"\nrefused connections:\n  3 to mock:80: mock listens only on loopback .*\n  3 to mock:81: nothing listened there\nseed ",
            found.Message
        );

        static async Task ConnectAsync(SimulatedCluster cluster)
        {
            cluster.StartHost("mock", ListenAsync);
            foreach (var port in Enumerable.Repeat<int[]>([80, 81, 82], 3).SelectMany(static ports => ports))
            {
                await Task.Delay(500);
                using var client = new TcpClient();
                await client.ConnectAsync("mock", port).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await Task.Delay(Timeout.Infinite);
        }

        static async Task ListenAsync(SimulatedHost _, CancellationToken stop)
        {
            using var local = new TcpListener(IPAddress.Loopback, 80);
            using var late = new TcpListener(IPAddress.Any, 82);
            local.Start();
            await Task.Delay(2_000, stop);
            late.Start();
            await Task.Delay(Timeout.Infinite, stop);
        }
    }

    [Fact]
    public async Task The_application_s_lines_follow_the_message_and_the_two_times_of_a_fault_add_up()
    {
        var report = (await FailsAsync(KillAsync)).Message;
        Assert.StartsWith(
            "System.InvalidOperationException: wrong\nthe application's last lines and the faults:\n",
            report,
            StringComparison.Ordinal
        );
        var planned = NumberAt(@"(\d+) ms after InjectFaultsAsync begins: Kill") / 1_000;
        Assert.Equal(NumberAt(@"([\d.]+) \* +InjectFaultsAsync begins") + planned, NumberAt(@"([\d.]+) \* +fault: Kill"), 0.05);
        Assert.Contains("logs a stack", report, StringComparison.Ordinal);
        Assert.DoesNotContain("Some.Frame", report, StringComparison.Ordinal);

        double NumberAt(string pattern) =>
            double.Parse(Regex.Match(report, pattern, RegexOptions.NonBacktracking).Groups[1].Value, CultureInfo.InvariantCulture);

        static async Task KillAsync(SimulatedCluster cluster)
        {
            cluster.StartHost("worker", static (_, stop) => Task.Delay(Timeout.Infinite, stop));
            await Task.Delay(2_000);
            await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(3), SimulatedFaults.Kill);
            cluster.Log("logs a stack");
            cluster.Log("   at Some.Frame()");
            throw new InvalidOperationException("wrong");
        }
    }

    [Fact]
    public async Task A_node_that_the_simulator_joins_does_not_claim_to_found_its_own_cluster()
    {
        var found = await FailsAsync(static async cluster =>
        {
            await cluster.StartCopiesAsync(1, host =>
            {
                var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
                builder.Logging.AddProvider(host.Logs);
                builder.AddWetware(cluster.Configure);
                return builder.Build();
            });
            throw new InvalidOperationException("shows the log");
        });
        Assert.Contains("the simulator joins the nodes", found.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("founds a cluster of its own", found.Log, StringComparison.Ordinal);
    }
}
