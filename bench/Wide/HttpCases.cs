using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Client;

namespace Wetware.Bench.Wide;

/// <summary>Queues and keys through the HTTP API. A request for one item is compared with a probe, which does no work.</summary>
internal sealed class HttpCases(WideLab lab, HttpClient http)
{
    private const string Probe = "HTTP probe";
    private const string Publish = "HTTP publish";
    private const int Batch = 128;

    public IEnumerable<WideCase> All()
    {
        var batch = JsonSerializer.SerializeToUtf8Bytes(new { messages = Enumerable.Repeat(new { text = new string('x', 100) }, Batch) });
        return
        [
            new(Probe, null, () => lab.LoopAsync(64, async _ => await CallAsync(HttpMethod.Get, "/healthz"))),
            new(Publish, Probe, () => PublishAsync("messages", lab.Small, callers: 64)),
            new("HTTP publish with idempotency keys", Publish, () => PublishAsync("messages", lab.Small, callers: 64, isIdempotent: true)),
            new("HTTP publish in batches", QueueCases.Publish, () => PublishAsync("batch", batch, callers: 8, Batch)),
            new("HTTP publish 1 MiB", QueueCases.PublishLarge, () => PublishAsync("messages", lab.Large, callers: 4)),
            new("HTTP receive and ack", Publish, () => lab.DrainAsync(new(10_000), (queue, count) => ReceiveAsync(queue, count, 1, 64))),
            new("HTTP receive and ack in batches", QueueCases.Handle, () =>
                lab.DrainAsync(new(50_000), (queue, count) => ReceiveAsync(queue, count, Batch, 8))
            ),
            new("HTTP receive and ack 1 MiB", QueueCases.PublishLarge, () =>
                lab.DrainAsync(new(100) { IsLarge = true }, (queue, count) => ReceiveAsync(queue, count, 1, 4))
            ),
            new("HTTP watch a queue", QueueCases.Scan, () =>
                lab.DrainAsync(new(50_000), (queue, count) => WatchAsync($"queues/{queue.Name}?from=0", "message", count), onlyReads: true)
            ),
            new("HTTP put", Probe, () =>
                lab.LoopAsync(64, async number => await CallAsync(HttpMethod.Put, $"/v1/keys/http{number % 1_000}", lab.Small))
            ),
            new("HTTP get", Probe, GetAsync),
            new("HTTP watch existing keys", ServiceCases.List, WatchKeysAsync),
        ];
    }

    private async Task<byte[]> CallAsync(HttpMethod method, string path, byte[]? body = null, string? key = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : new ByteArrayContent(body) };
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using var response = await http.SendAsync(request, lab.Stop);
        return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(lab.Stop);
    }

    private Task<WideResult> PublishAsync(string route, byte[] body, int callers, int items = 1, bool isIdempotent = false) =>
        lab.PublishAsync(
            default,
            callers,
            async (queue, _) =>
                await CallAsync(HttpMethod.Post, $"/v1/queues/{queue.Name}/{route}", body, isIdempotent ? lab.NewName() : null),
            items
        );

    private Task ReceiveAsync(MessageQueue queue, int count, int most, int callers) =>
        lab.RepeatAsync((count + most - 1) / most, callers, async _ =>
        {
            var answer = JsonNode.Parse(await CallAsync(HttpMethod.Post, $"/v1/queues/{queue.Name}/receive?max={most}"))!;
            var receipts = answer["messages"]!.AsArray().Select(static message => (string)message!["receipt"]!).ToList();
            await (
                most == 1
                    ? CallAsync(HttpMethod.Post, $"/v1/receipts/{receipts[0]}/ack")
                    : CallAsync(HttpMethod.Post, "/v1/transactions", JsonSerializer.SerializeToUtf8Bytes(new { ack = receipts }))
            );
        });

    private async Task<WideResult> GetAsync()
    {
        var prefix = await lab.PutKeysAsync(100);
        return await lab.LoopAsync(64, async number => await CallAsync(HttpMethod.Get, $"/v1/keys/{prefix}{number % 100}"));
    }

    private async Task<WideResult> WatchKeysAsync()
    {
        var count = lab.Scaled(50_000);
        var prefix = await lab.PutKeysAsync(count);
        return await lab.TimeAsync(count, () => WatchAsync($"keys?prefix={prefix}", "put", count));
    }

    private async Task WatchAsync(string subject, string kind, int count)
    {
        using var lines = new StreamReader(await http.GetStreamAsync(new Uri($"/v1/watch/{subject}", UriKind.Relative), lab.Stop));
        var header = $"event: {kind}";
        while (count > 0 && await lines.ReadLineAsync(lab.Stop) is { } line)
        {
            count -= line == header ? 1 : 0;
        }

        WideLab.Require(count == 0, "each event arrives");
    }
}
