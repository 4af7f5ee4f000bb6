using System.Globalization;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Host.Tests.Stories;

/// <summary>Results of a crawl that stream to a reader, and the failure of their source before the last one.</summary>
public sealed class ResultsTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private readonly Source _source = new();
    private readonly RpcConnection _server;
    private readonly RpcConnection _client;
    private readonly HeldSession _session;

    public ResultsTests()
    {
        var (one, other) = Transports.InMemory();
        using var served = CrawlService.Client.Serve(_source);
        _server = RpcConnection.Start(one, RpcOptions.Inline with { Bootstrap = served.Capability });
        _client = RpcConnection.Start(other);
        using var remote = _client.Bootstrap<CrawlService.Client>();
        _session = HeldSession.Make(wire => wire.SetCrawler(remote));
    }

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _session.Dispose();
        _client.Dispose();
        _server.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(256)]
    [InlineData(900)]
    public async Task Received_results_are_read_before_the_failure_of_the_call(int count)
    {
        _source.Count = count;
        _source.End = () => throw new RpcException("the disk is on fire");
        var (offsets, failure) = await ReadAsync(
            new CrawlClient(new FixedSession(_session)).ResultsAsync(1, cancellationToken: Limit).GetAsyncEnumerator(Limit)
        );
        Assert.Equal("the disk is on fire", failure.Message);
        Assert.Equal(Offsets(0, count), offsets);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(257)]
    [InlineData(900)]
    public async Task A_slow_reader_gets_received_results_after_the_connection_has_ended(int count)
    {
        _source.Count = count;
        _source.End = async () =>
        {
            // A later call has been answered, so all results have arrived.
            using var behind = _server.Bootstrap();
            await behind.WhenSettledAsync();
            _server.Dispose();
        };
        var results = new CrawlClient(new FixedSession(_session)).ResultsAsync(1, cancellationToken: Limit).GetAsyncEnumerator(Limit);
        Assert.True(await results.MoveNextAsync());
        await _client.Closed.WaitAsync(s_patience, Limit);
        var (offsets, failure) = await ReadAsync(results);
        Assert.Equal(FailureReason.Unavailable, failure.Reason);
        Assert.Equal(Offsets(1, count), offsets);
    }

    [Fact]
    public async Task A_reader_that_stops_does_not_block_others()
    {
        _source.Count = 900;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.End = () =>
        {
            ended.SetResult();
            return Task.CompletedTask;
        };
        await foreach (
            var _ in new CrawlClient(new FixedSession(_session)).ResultsAsync(1, cancellationToken: Limit).WithCancellation(Limit)
        )
        {
            break;
        }

        await ended.Task.WaitAsync(s_patience, Limit);
        // The stream of the stopped reader has failed, but the next one has its own.
        _source.Count = 3;
        _source.End = () => Task.CompletedTask;
        var again = new List<ulong>();
        await foreach (
            var (offset, _) in new CrawlClient(new FixedSession(_session)).ResultsAsync(1, from: 1, Limit).WithCancellation(Limit)
        )
        {
            again.Add(offset);
        }

        Assert.Equal(Offsets(1, 3), again);
    }

    private static IEnumerable<ulong> Offsets(int from, int count) => Enumerable.Range(from, count - from).Select(i => (ulong)i);

    private static async Task<(List<ulong> Offsets, WetwareException Failure)> ReadAsync(
        IAsyncEnumerator<(ulong Offset, PageItem Item)> results
    )
    {
        var offsets = new List<ulong>();
        await using (results)
        {
            var failure = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
            {
                while (await results.MoveNextAsync())
                {
                    Assert.Equal(Url(results.Current.Offset), results.Current.Item.Url);
                    offsets.Add(results.Current.Offset);
                }
            });
            return (offsets, failure);
        }
    }

    private static string Url(ulong offset) => string.Create(CultureInfo.InvariantCulture, $"http://example.org/{offset}");

    /// <summary>Sends the given number of results as fast as it can, and then runs an action.</summary>
    private sealed class Source : CrawlService.IServer
    {
        public int Count { get; set; }

        public Func<Task> End { get; set; } = () => Task.CompletedTask;

        public async ValueTask ResultsAsync(CallContext<CrawlService.ResultsParams.Reader, CrawlService.ResultsResults.Builder> call)
        {
            using var handler = call.Params.Handler.AddRef();
            var sent = new List<Task>();
            for (var offset = call.Params.From; offset < (ulong)Count; offset++)
            {
                // RecvAsync sends at once. Its task is not awaited here, so this sender ignores the flow control window.
                var item = new PageItem
                {
                    Url = Url(offset),
                    FinalUrl = Url(offset),
                    Title = new string('x', 500),
                };
                sent.Add(handler.RecvAsync(offset, PageItemCodec.Encode(item)).AsTask());
            }

            await End();
            await Task.WhenAll(sent);
            await handler.Capability.WhenStreamIdleAsync();
        }
    }
}
