using System.Net;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>The network of these tests answers every lookup itself, and leads every connection to one server on loopback.</summary>
public sealed class AddressGuardTests : IDisposable
{
    private readonly RawServer _server = new(request =>
        request.StartsWith("GET /", StringComparison.Ordinal) || request.Contains("Basic dTpwQA==", StringComparison.Ordinal)
            ? RawServer.Response("Connection: close")
            : RawServer.Response("Proxy-Authenticate: Basic", status: 407)
    );

    private readonly List<string> _connections = [];
    private readonly Clock _clock = new();
    private string[] _answer = [];

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData("", "8.8.8.8 [2606:4700::1] [64:ff9b::808:808]", "127.1 0 2130706433 0x7f.1 ①⓪.0.0.1 localhost. a.localhost 224.0.0.1")]
    [InlineData("", "172.32.0.1", "[::1] [::] [::ffff:10.0.0.1] [64:ff9b::a00:1] [2002:a00:1::] [fe80::1] [fc00::1] 172.31.0.1")]
    [InlineData("private", "10.0.0.1 192.168.0.1 [fd00::1]", "127.0.0.1 169.254.169.254 100.100.100.200 [fd00:ec2::254] 168.63.129.16")]
    [InlineData("127.0.0.1:81 10.1.0.0/16", "localhost:81 10.1.2.3:9", "127.0.0.1:82 127.0.0.2:81 10.2.0.0")]
    public async Task Only_public_and_allowed_addresses_are_connected_to(string rules, string allowed, string forbidden)
    {
        using var fetcher = Fetcher(new() { AllowedNetworks = rules.Split(' ', StringSplitOptions.RemoveEmptyEntries) });
        foreach (var host in forbidden.Split(' '))
        {
            Assert.Equal((host, FetchProblem.AddressForbidden), (host, await FetchAsync(fetcher, host)));
        }

        Assert.Empty(_connections);
        foreach (var host in allowed.Split(' '))
        {
            Assert.Equal((host, FetchProblem.None), (host, await FetchAsync(fetcher, host)));
        }
    }

    [Fact]
    public async Task A_name_that_changes_its_address_is_checked_again()
    {
        using var fetcher = Fetcher(FetchSettings.Default);
        _answer = ["10.0.0.1", "8.8.8.8"];
        Assert.Equal(FetchProblem.None, await FetchAsync(fetcher, "site.example"));
        _answer = ["169.254.169.254"];
        Assert.Equal(FetchProblem.None, await FetchAsync(fetcher, "site.example"));
        _clock.Now += _clock.TimestampFrequency * Limits.NameCacheMilliseconds / 1000;
        Assert.Equal(FetchProblem.AddressForbidden, await FetchAsync(fetcher, "site.example"));
        Assert.Equal(["8.8.8.8:80", "8.8.8.8:80"], _connections);
    }

    [Fact]
    public async Task Hosts_that_cannot_exist_are_a_result()
    {
        using var fetcher = Fetcher(FetchSettings.Default);
        foreach (var host in (string[])["a..b", ".", "a$b", "a\"b", "-a", "_", "xn--ls8h", "a:0", new('a', 260)])
        {
            Assert.Equal((host, FetchProblem.NameUnknown), (host, await FetchAsync(fetcher, host)));
        }
    }

    [Fact]
    public async Task A_proxy_gets_every_request_but_those_for_forbidden_addresses()
    {
        using var fetcher = Fetcher(new() { Proxy = "http://u:p%40@10.0.0.9:3128", AllowedNetworks = ["loopback"] });
        Assert.Equal(200, (await fetcher.FetchAsync(new(Samples.Url("http://site.example/%7e")), default)).Status);
        Assert.StartsWith("GET http://site.example/%7e ", _server.Requests.Last(), StringComparison.Ordinal);
        Assert.Equal(FetchProblem.None, await FetchAsync(fetcher, "localhost"));
        Assert.Equal(FetchProblem.AddressForbidden, await FetchAsync(fetcher, "169.254.169.254"));
        Assert.Equal(["10.0.0.9:3128"], _connections.Distinct());
    }

    [Fact]
    public void Naming_a_start_page_allows_only_its_port_on_loopback() =>
        Assert.Equal(
            ["127.0.0.2:81"],
            FetchSettings.Default.AllowingLoopbackOf(["http://127.2:81/", "http://10.0.0.1/", "http://a.example/"]).AllowedNetworks
        );

    private static async Task<FetchProblem> FetchAsync(HttpFetcher fetcher, string host) =>
        (await fetcher.FetchAsync(new(Samples.Url("http://" + host)), default)).Problem;

    private HttpFetcher Fetcher(FetchSettings settings) =>
        new(
            new FetcherOptions { Settings = settings, ConnectTimeout = TimeSpan.FromSeconds(30) },
            _clock,
            new Network((_, _) => Task.FromResult(Array.ConvertAll(_answer, IPAddress.Parse)), ConnectAsync)
        );

    private Task<Stream> ConnectAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        _connections.Add(server.ToString());
        return Network.Real.ConnectAsync(_server.Address, cancellationToken);
    }

    private sealed class Clock : TimeProvider
    {
        public long Now { get; set; }

        public override long GetTimestamp() => Now;
    }
}
