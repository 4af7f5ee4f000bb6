using System.Globalization;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.Crawling;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Services.Crawling;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Crashes;

/// <summary><c>ww results</c> while the node that it reads from is killed with SIGKILL.</summary>
[Long]
public sealed class ResultsCrashTests
{
    // More than fits into the output pipe, the flow control window and the reader's queue together, so that the node dies before it has
    // sent all.
    private const int Results = 4_000;
    private const int ResultBytes = 2_000;
    private const int Batch = 100;

    [Fact]
    public async Task Results_continue_through_another_node()
    {
        using var cluster = await Trio.StartAsync();
        await PublishAsync(await cluster.LeaderAsync());
        using var reader = Ww.Start(Ww.StartInfo(["results", "1", "--json", "--timeout", "60", .. cluster.Join]));
        var error = reader.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var lines = new List<string>();
        while (lines.Count < Results)
        {
            var line = await Patience.For(reader.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask(), "the next result");
            if (line is null)
            {
                break;
            }

            lines.Add(line);
            if (lines.Count == 1)
            {
                cluster.Nodes[0].Kill();
            }
        }

        Assert.Equal(
            "",
            await Patience.For(reader.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken), "the end of the results")
        );
        Assert.True(await CodeAsync(reader) == 0, await error);
        Assert.Equal(Enumerable.Range(0, Results).Select(Url), lines.Select(Url));
        Assert.Contains("continuing at result ", await error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_node_one_line_says_how_to_continue()
    {
        using var folder = new Folder();
        using var node = new WwNode("only", folder.FullPath);
        await node.StartAsync();
        await PublishAsync(node);
        using var reader = Ww.Start(Ww.StartInfo(["results", "1", "--json", "--timeout", "5", "--join", node.Address]));
        var error = reader.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.NotNull(await Patience.For(reader.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask(), "the first result"));
        node.Kill();
        var rest = await Patience.For(
            reader.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken),
            "the end of the results"
        );
        Assert.Equal(1, await CodeAsync(reader));
        var next = rest.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length + 1;
        Assert.InRange(next, 2, Results - 1);
        Assert.EndsWith(
            string.Create(CultureInfo.InvariantCulture, $"continue with: ww results 1 --from {next}"),
            (await error).TrimEnd(),
            StringComparison.Ordinal
        );
        Ended.NoTrace(await error);
    }

    [Fact]
    public async Task Without_a_node_the_output_of_a_crawl_is_not_said_to_be_written()
    {
        using var folder = new Folder();
        using var node = new WwNode("only", folder.FullPath);
        await node.StartAsync();
        await PublishAsync(node);
        var stop = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([node.Address], new() { Timeout = Patience.Limit }, stop);
        RootCertificates.Keep();
        var connector = new Connector([node.Address], [], new() { OutageMax = TimeSpan.FromSeconds(1) });
        var watch = new CrawlWatch(connector, client, hosts: 0, json: false) { Output = TextWriter.Null, Gaps = new() };
        var taken = 0;
        var failure = await Assert.ThrowsAsync<CommandException>(() =>
            watch.ReadAsync<PageItem>(1, crawls => crawls.ResultsAsync, Take, stop)
        );
        Assert.EndsWith(
            "the output was not completed; 'ww crawl ls' shows whether crawl 1 continues",
            failure.Message,
            StringComparison.Ordinal
        );

        void Take(PageItem item)
        {
            if (++taken == 1)
            {
                node.Kill();
            }
        }
    }

    /// <summary>
    /// Starts a crawl that finds nothing, and writes its results. The test connects as a node, because clients cannot write results.
    /// </summary>
    private static async Task PublishAsync(WwNode leader)
    {
        await using var client = await WetwareClient.ConnectAsync(
            [leader.Address],
            WetwareClientOptions.Default with
            {
                Timeout = Patience.Limit,
            },
            TestContext.Current.CancellationToken
        );
        using var key = SecretHolder.NewKey(MembershipCertificate.NodeRole);
        var dialer = new Dialer(key, "ww", Dialer.NewSecurity(key, "ww", isInsecure: false), Patience.Limit) { IsPeer = true };
        using var security = dialer.Security;
        await using var remote = await dialer.DialAsync(
            Multiaddr.Parse(leader.Address),
            PeerId.None,
            TestContext.Current.CancellationToken
        );
        var queues = new QueueSender(new Leader(remote), new GroupId(1));
        var queue = (
            await queues.ExecuteAsync(
                QueueCommand.CreateQueue(CrawlNames.Results(1), new() { IsPacked = true, IsCompressed = true }),
                TestContext.Current.CancellationToken
            )
        ).Queue;
        for (var i = 0; i < Results; i += Batch)
        {
            var batch = Enumerable.Range(i, Batch).Select(number => QueueOperation.Enqueue(queue, Encode(number))).ToArray();
            Assert.Equal(
                QueueStatus.Ok,
                (await queues.ExecuteAsync(QueueCommand.Transact(batch), TestContext.Current.CancellationToken)).Status
            );
        }

        // Its only page cannot be fetched, and the crawl ends long before the next attempt.
        var id = await client.Session.Crawls.StartAsync(
            new CrawlRequest(["http://127.0.0.1:1/"])
            {
                Delay = TimeSpan.FromHours(1),
                Fetch = new() { AllowedNetworks = ["loopback"] },
            },
            TestContext.Current.CancellationToken
        );
        Assert.Equal(1ul, id);
        await client.Session.Crawls.CancelAsync(id, TestContext.Current.CancellationToken);
    }

    private static byte[] Encode(int number) =>
        PageItemCodec.Encode(
            new PageItem
            {
                Url = Url(number),
                FinalUrl = Url(number),
                Title = new string('x', ResultBytes),
            }
        );

    private static string Url(int number) => string.Create(CultureInfo.InvariantCulture, $"http://example.org/{number}");

    private static string Url(string line)
    {
        using var json = JsonDocument.Parse(line);
        return json.RootElement.GetProperty("url").GetString()!;
    }

    private static async Task<int> CodeAsync(System.Diagnostics.Process process)
    {
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return process.ExitCode;
    }

    /// <summary>Proposes as a member does, without the checks for clients.</summary>
    private sealed class Leader(RemoteNode node) : ICommandTarget
    {
        public async ValueTask<Outcome> ProposeAsync(
            GroupId group,
            ReadOnlyMemory<byte> command,
            PooledBuffer reply,
            CancellationToken cancellationToken
        )
        {
            var request = node.Consensus.ProposeRequest();
            request.Params.Group = group.Value;
            request.Params.InitCommands(1).SetData(0, command.Span);
            using var answer = request.Send(cancellationToken);
            return OutcomeCodec.Read((await answer).Outcomes[0], reply);
        }
    }
}
