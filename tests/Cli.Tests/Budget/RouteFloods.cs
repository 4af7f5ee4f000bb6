using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Wetware.AspNetCore.Api;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Requests;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Budget;

/// <summary>Each HTTP route with its largest requests and responses, from many clients that are slow to read.</summary>
internal static class RouteFloods
{
    private const int Clients = 200;

    /// <summary>Text that JSON must escape.</summary>
    private static readonly byte[] s_text = Encoding.UTF8.GetBytes(
        string.Concat(Enumerable.Repeat("a \"line\" of it\r\n", QueueLimits.PayloadBytesMax / 16))
    );

    private static readonly string[] s_views =
    [
        "queues",
        "queue?name=Q",
        "queue?name=Q&state=dead",
        "queue?name=Q&state=retrying",
        "keys",
        "recurring",
        "cluster",
        "health",
        "node",
        "logs",
        "programs",
        "crawls",
        "machines",
    ];

    public static IReadOnlyDictionary<string, Func<Flood, Task>> All { get; } =
        new Dictionary<string, Func<Flood, Task>>(StringComparer.Ordinal)
        {
            ["routes that read"] = static flood =>
                RunAsync(flood, static route => route is { IsRead: true, Time: not OperationTime.Streaming }),
            ["routes that stream"] = static flood => RunAsync(flood, static route => route.Time == OperationTime.Streaming),
            ["routes with bodies"] = static flood => RunAsync(flood, static route => route is { IsRead: false, Takes: not null }),
            ["other routes"] = static flood => RunAsync(flood, static route => route is { IsRead: false, Takes: null }),
            ["dashboard"] = DashboardAsync,
        };

    private static async Task RunAsync(Flood flood, Func<Operation, bool> isChosen)
    {
        await PrepareAsync(flood);

        // Removals come last, so that the other routes find their data.
        var routes = ApiEndpoints.Operations.Where(isChosen).OrderBy(static route => route.Id is "deleteQueue" or "purgeQueue");
        foreach (var route in routes)
        {
            var body = BodyOf(flood, route);
            await SendAsync(flood, body.Length > QueueLimits.ValueBytesMax ? Clients / 10 : Clients, i =>
                new(new(route.Method), PathOf(flood, route, i)) { Content = new ByteArrayContent(body) }
            );
            flood.Done[route.Id] = true;
        }
    }

    private static async Task DashboardAsync(Flood flood)
    {
        await PrepareAsync(flood);
        foreach (var view in s_views)
        {
            await SendAsync(flood, HttpLimits.RequestsMax, _ =>
                new(HttpMethod.Get, "/api/" + view.Replace("=Q", "=" + flood.Name("large"), StringComparison.Ordinal))
            );
        }
    }

    /// <summary>Stores the largest messages as ready ones, dead letters and pending retries, and the largest values.</summary>
    private static async Task PrepareAsync(Flood flood)
    {
        const uint Hour = 3_600_000;
        var queue = await flood.CreateAsync("large");
        for (var i = 0; i < 12; i++)
        {
            await flood.DoAsync([QueueOperation.Enqueue(queue, s_text.AsMemory(0, flood.UpTo(s_text.Length)))]);
            await flood.DoAsync([
                QueueOperation.Put(Encoding.UTF8.GetBytes(flood.Name($"{i}")), s_text.AsMemory(0, QueueLimits.ValueBytesMax)),
            ]);
            if (i < 4 && await flood.DoAsync(QueueCommand.Lease(queue, 1, Hour)) is { Messages: [var message] })
            {
                await flood.DoAsync([QueueOperation.Nack(queue, message.Token, Hour) with { IsFinal = i < 2, Error = "down" }]);
            }
        }
    }

    private static string PathOf(Flood flood, Operation route, int client)
    {
        var isOwn = route.Id == "createQueue" || !route.Pattern.Contains("/queues/", StringComparison.Ordinal);
        var path = route
            .Pattern.Replace("{name}", flood.Name(isOwn ? $"{client % 50}" : "large"), StringComparison.Ordinal)
            .Replace("{**key}", flood.Name($"{client % 12}"), StringComparison.Ordinal)
            .Replace("{offset}", "0", StringComparison.Ordinal)
            .Replace("{receipt}", new string('r', 1_000), StringComparison.Ordinal)
            .Replace("{id}", new string('0', 32), StringComparison.Ordinal);
        var query = route.Parameters.Select(static parameter =>
            parameter.Name switch
            {
                "limit" => "limit=4096",
                "max" => $"max={QueueLimits.LeaseCountMax}",
                "offsets" => "offsets=2,3",
                "error" or "owner" => $"{parameter.Name}={new string('e', 200)}",
                _ => "",
            }
        );
        return $"{path}?{string.Join('&', query.Where(static one => one.Length > 0))}";
    }

    private static byte[] BodyOf(Flood flood, Operation route)
    {
        var queue = flood.Name("large");
        return route.Takes?.Name switch
        {
            null => [],
            nameof(Stream) => s_text[..flood.UpTo((int)Math.Min(s_text.Length, route.BodyLimit.Value))],
            "MessageBatch" => JsonSerializer.SerializeToUtf8Bytes(
                new { messages = new[] { new { text = new string('t', flood.UpTo(s_text.Length)) } } }
            ),
            "Transaction" => JsonSerializer.SerializeToUtf8Bytes(
                new { publish = Enumerable.Repeat(new { queue, base64 = new byte[1_000] }, flood.UpTo(8_000)) }
            ),
            "RecurringSettings" => JsonSerializer.SerializeToUtf8Bytes(
                new
                {
                    queue,
                    interval = "1d",
                    text = new string('t', 4_000),
                }
            ),
            "QueueSettings" => """{"concurrency":1000,"rate":1000}"""u8.ToArray(),
            var other => throw new NotSupportedException($"add the largest {other} for the route {route.Id}"),
        };
    }

    /// <summary>Sends all requests at once. No client reads its response until each has got its status.</summary>
    private static async Task SendAsync(Flood flood, int clients, Func<int, HttpRequestMessage> create)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync })
        {
            BaseAddress = new(flood.Node.Http!),
            DefaultRequestHeaders = { Authorization = new("Bearer", flood.Node.Token) },
        };
        var responses = await Task.WhenAll(
            Enumerable
                .Range(0, clients)
                .Select(async client =>
                {
                    using var request = create(client);
                    try
                    {
                        var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Flood.Limit);
                        Assert.True(
                            response.StatusCode != HttpStatusCode.InternalServerError,
                            $"{request.RequestUri} has status 500\n{flood.Node.Log}"
                        );
                        return response;
                    }
                    catch (Exception refusal) when (refusal is HttpRequestException or SocketException)
                    {
                        // The node closes a connection whose body it has refused, or that a newer one has pushed out.
                        flood.Refusals.Enqueue(refusal.Message);
                        return null;
                    }
                })
        );
        Assert.Contains(responses, static response => response is not null);
        Array.ForEach(responses, static response => response?.Dispose());

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                socket.Bind(new IPEndPoint(flood.Source, 0));
                await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }
}
