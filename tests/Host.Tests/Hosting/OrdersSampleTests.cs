using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Fuzz.Processes;
using Wetware.Samples.Orders;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Three copies of samples/Orders.</summary>
[Long]
public sealed class OrdersSampleTests : IAsyncDisposable
{
    private const int OrdersPerPhase = 30;

    private readonly string _folder = Directory.CreateTempSubdirectory("ww-orders-").FullName;
    private readonly WebApplication?[] _copies = new WebApplication?[3];
    private readonly (string Url, string Node)[] _places =
    [
        .. Enumerable.Range(0, 3).Select(static _ => ($"http://127.0.0.1:{Ports.Take()}", $"/ip4/127.0.0.1/tcp/{Ports.Take()}")),
    ];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ConcurrentBag<Guid> _placed = [];
    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );
    private readonly SemaphoreSlim _accepted = new(0);
    private int _numbers;
    private volatile bool _isLoaded = true;

    private CancellationToken Limit => _limit.Token;

    public async ValueTask DisposeAsync()
    {
        await _limit.CancelAsync();
        foreach (var copy in _copies.OfType<WebApplication>())
        {
            await copy.DisposeAsync();
        }

        _http.Dispose();
        _accepted.Dispose();
        _limit.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Each_order_ships_once_while_the_copies_restart_in_turn()
    {
        _limit.CancelAfter(TimeSpan.FromMinutes(4));
        for (var copy = 0; copy < 3; copy++)
        {
            await StartAsync(copy);
        }

        await Task.WhenAll(Enumerable.Range(0, 3).Select(copy => NodeOf(copy).UntilVotersAsync(3)));
        var load = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => OrderAsync()));
        for (var copy = 0; copy < 3; copy++)
        {
            await UntilMoreAsync(load);
            await _copies[copy]!.StopAsync(Limit);
            await _copies[copy]!.DisposeAsync();
            await UntilMoreAsync(load);
            await StartAsync(copy);
        }

        _isLoaded = false;
        await load;
        var queues = NodeOf(0).Session.Queues;
        var (orders, shipments) = (await queues.FindAsync(OrderBook.Orders, Limit), await queues.FindAsync(OrderBook.Shipments, Limit));
        await shipments.FollowAsync(cancellationToken: Limit).Take(_placed.Count).CountAsync(Limit);
        Assert.Empty(await orders.ScanAsync(cancellationToken: Limit).ToArrayAsync(Limit));
        var shipped = await shipments.ScanAsync(cancellationToken: Limit).ToArrayAsync(Limit);
        Assert.Equal(_placed.Order(), shipped.Select(static one => OrderBook.Serializer.Deserialize(one.Payload.Span).Id).Order());

        var first = await _http.GetFromJsonAsync(At(1, $"/orders/{_placed.First()}"), OrderJson.Default.Order, Limit);
        Assert.True(first!.IsShipped);
        Assert.Equal(HttpStatusCode.Accepted, await PostAsync(2, first with { IsShipped = false }));
        Assert.Equal(HttpStatusCode.Conflict, await PostAsync(2, new Order(first.Id, "coffee", 1)));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(2, new Order(first.Id, "", 1)));
    }

    private WetwareNode NodeOf(int copy) => _copies[copy]!.Services.GetRequiredService<WetwareNode>();

    private Uri At(int copy, string path) => new(_places[copy].Url + path);

    private async Task StartAsync(int copy)
    {
        var builder = WebApplication.CreateSlimBuilder([
            $"--urls={_places[copy].Url}",
            $"--Wetware:DataFolder={Path.Combine(_folder, $"{copy}")}",
            $"--Wetware:Listen:0={_places[copy].Node}",
            copy == 0 ? "--Wetware:FoundAfter=0s" : $"--Wetware:Join:0={_places[0].Node}",
        ]);
        builder.Logging.ClearProviders();
        _copies[copy] = OrdersApp.Build(builder);
        await _copies[copy]!.StartAsync(Limit);
        await NodeOf(copy).WhenReadyAsync(Limit);
        await Eventually.TrueAsync(async () =>
        {
            using var answer = await _http.GetAsync(At(copy, "/ready"), Limit);
            return answer.IsSuccessStatusCode;
        });
    }

    /// <summary>Places orders one after another, and repeats each at the next copy until one accepts it.</summary>
    private async Task OrderAsync()
    {
        while (_isLoaded)
        {
            var number = Interlocked.Increment(ref _numbers);
            var order = new Order(new Guid(number, 0, 0, new byte[8]), "tea", 1);
            for (var copy = number; await PostAsync(copy % 3, order) is var status and not HttpStatusCode.Accepted; copy++)
            {
                Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
            }

            _placed.Add(order.Id);
            _accepted.Release();
        }
    }

    private async Task<HttpStatusCode> PostAsync(int copy, Order order)
    {
        try
        {
            using var answer = await _http.PostAsJsonAsync(At(copy, "/orders"), order, OrderJson.Default.Order, Limit);
            return answer.StatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return HttpStatusCode.ServiceUnavailable;
        }
    }

    private async Task UntilMoreAsync(Task load)
    {
        for (var wanted = _placed.Count + OrdersPerPhase; _placed.Count < wanted; )
        {
            await await Task.WhenAny(_accepted.WaitAsync(Limit), load);
        }
    }
}
