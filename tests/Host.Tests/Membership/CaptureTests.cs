using System.Globalization;
using System.Net;
using System.Text;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Tests.Membership;

/// <summary>
/// What an attacker can read who records all traffic between the nodes of a cluster. WW_CAPTURE_SECONDS=600 records ten minutes.
/// </summary>
[Long]
public sealed class CaptureTests : IAsyncLifetime
{
    private const int Nodes = 3;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The texts repeat a word, because the packed encoding inserts bytes into a text, which could hide a single occurrence.
    /// </summary>
    private static readonly string s_label = string.Concat(Enumerable.Repeat("zanzibar", 8));
    private static readonly string s_secret = string.Concat(Enumerable.Repeat("sword-fish", 20));
    private static readonly string s_topic = string.Concat(Enumerable.Repeat("atlantis", 8));
    private static readonly TimeSpan s_time = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("WW_CAPTURE_SECONDS") ?? "0", CultureInfo.InvariantCulture)
    );
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly List<Tap> _taps = [];
    private readonly List<WetwareNode> _nodes = [];

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }

        foreach (var tap in _taps)
        {
            await tap.DisposeAsync();
        }

        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>The second case shows that the search finds what is there: over plain connections nodes introduce themselves.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Neither_labels_nor_topics_nor_messages_are_in_datagrams(bool isInsecure)
    {
        for (var i = 0; i < Nodes; i++)
        {
            await StartAsync(i, isInsecure);
        }

        foreach (var node in _nodes)
        {
            for (var changed = node.MembersChanged; await CountAsync(node) < Nodes; changed = node.MembersChanged)
            {
                await changed.WaitAsync(s_patience, Limit);
            }
        }

        using var subscription = await _nodes[2].Session.Topics.SubscribeAsync(s_topic, cancellationToken: Limit);
        var next = subscription.ReadAsync(Limit).GetAsyncEnumerator(Limit);
        await using (next)
        {
            var began = TimeProvider.System.GetTimestamp();
            for (var i = 0; i < 10 || (!isInsecure && TimeProvider.System.GetElapsedTime(began) < s_time); i++)
            {
                await _nodes[0].Session.Topics.PublishAsync(s_topic, Encoding.UTF8.GetBytes(s_secret), Limit);
                Assert.True(await next.MoveNextAsync().AsTask().WaitAsync(s_patience, Limit));
            }
        }

        var datagrams = _taps.SelectMany(static tap => tap.Datagrams).ToArray();
        Assert.True(datagrams.Length > 20, $"only {datagrams.Length} datagrams were seen");
        // A short host name can occur in random bytes.
        var host = Dns.GetHostName();
        string[] secrets = ["zanzibar", "atlantis", "sword-fish", .. host.Length < 6 ? Array.Empty<string>() : [host]];
        foreach (var planted in secrets)
        {
            Assert.DoesNotContain(datagrams, datagram => Holds(datagram, planted));
        }

        Assert.Equal(isInsecure, _taps.SelectMany(static tap => tap.Stream).Any(static bytes => Holds(bytes, "zanzibar")));
    }

    private static bool Holds(byte[] bytes, string text) => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static async Task<int> CountAsync(WetwareNode node) =>
        (await node.Session.QueryAsync(Query.All, Limit).ToListAsync(Limit)).Count;

    private async Task StartAsync(int number, bool isInsecure)
    {
        var port = Fuzz.Processes.Ports.Take();
        var tap = Tap.Start(port);
        _taps.Add(tap);
        _nodes.Add(
            await WetwareNode.StartAsync(
                WetwareOptions.Default with
                {
                    DataFolder = Path.Combine(_folder, $"{number}"),
                    Listen = [$"/ip4/127.0.0.1/tcp/{port}"],
                    Advertise = [$"/ip4/127.0.0.1/tcp/{tap.Port}"],
                    Join = [.. _taps.Take(number == 0 ? 0 : 1).Select(static tap => $"/ip4/127.0.0.1/tcp/{tap.Port}")],
                    Meta = new Dictionary<string, string>(StringComparer.Ordinal) { ["planet"] = s_label },
                    Insecure = isInsecure,
                },
                cancellationToken: Limit
            )
        );
    }
}
