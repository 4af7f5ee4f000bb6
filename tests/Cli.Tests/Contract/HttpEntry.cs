using System.Globalization;
using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Http;
using Wetware.Core;

namespace Wetware.Cli.Tests.Contract;

/// <summary>The routes under /v1.</summary>
internal sealed class HttpEntry(ApiApp web) : ProgramEntry
{
    public override async Task<bool> PublishAsync(string queue, string text, string? dedupeKey = null) =>
        (await SendAsync($"POST /queues/{queue}/messages{(dedupeKey is null ? "" : "?key=" + dedupeKey)} {text}")).Status == 201;

    public override IAsyncEnumerable<string> FollowAsync(string queue, ulong from) => TextsAsync($"/watch/queues/{queue}?from={from}");

    public override Task PurgeAsync(string queue) => SendAsync($"POST /queues/{queue}/purge", $"{Guid.NewGuid()}");

    public override Task SetAttemptsAsync(string queue, uint attempts) =>
        SendAsync($"PATCH /queues/{queue} {JsonSerializer.Serialize(new { attempts })}");

    public override async Task<string> DeadLettersAsync(string queue) => (await SendAsync($"GET /queues/{queue}/dead")).Text;

    public override Task RetryDeadLettersAsync(string queue) => SendAsync($"POST /queues/{queue}/dead/retry");

    public override Task PutAsync(string key, string value, ulong? revision = null) =>
        SendAsync(
            $"PUT /keys/{key} {value}",
            null,
            revision switch
            {
                null => [],
                0 => ["If-None-Match: *"],
                _ => [$"If-Match: {revision}"],
            }
        );

    public override async Task<(string Value, ulong Revision)> GetAsync(string key)
    {
        var answer = await SendAsync($"GET /keys/{key}");
        return (answer.Text, ulong.Parse(answer.Headers.ETag!.Tag.Trim('"'), CultureInfo.InvariantCulture));
    }

    public override IAsyncEnumerable<string> WatchAsync(string prefix) => TextsAsync($"/watch/keys?prefix={prefix}");

    public override async Task<ulong> PassLockAsync(string name, int waitSeconds)
    {
        var held = await SendAsync($"POST /locks/{name}?wait={waitSeconds}s", $"{Guid.NewGuid()}");
        await SendAsync($"DELETE /locks/{name}/{held["id"]}");
        return (ulong)held["fencingToken"];
    }

    public override async Task<Job[]> ReceiveAsync(string queue, TimeSpan visibility, int max = 1)
    {
        var answer = await SendAsync(
            $"POST /queues/{queue}/receive?wait=1m&max={max}&visibility={(long)visibility.TotalMilliseconds}ms",
            $"{Guid.NewGuid()}"
        );
        return [.. answer["messages"].AsArray().Select(static one => new Job((string)one!["text"]!, (string)one["receipt"]!))];
    }

    public override Task FailAsync(Job job, string error) => SendAsync($"POST /receipts/{job.Lease}/nack?error={error}");

    public override async Task<(ulong Revision, bool IsReplayed)> CommitAsync(Change change, string? key = null)
    {
        var body = new
        {
            expect = change.Create is null ? null : new[] { new { key = change.Create, revision = 0 } },
            ack = change.Ack is null ? null : new[] { change.Ack.Lease },
            publish = change.PublishTo is null ? null : new[] { new { queue = change.PublishTo, text = change.Text } },
            put = change.Create is null ? null : new[] { new { key = change.Create, text = change.Text } },
        };
        var answer = await SendAsync("POST /transactions " + JsonSerializer.Serialize(body), key);
        return ((ulong)answer["revision"], answer.Headers.Contains("Idempotent-Replayed"));
    }

    public override async Task<ulong> PublishOnceAsync(string queue, string text, string key) =>
        (ulong)(await SendAsync($"POST /queues/{queue}/messages {text}", key))["offset"];

    public override Task CreateOnceAsync(string name, string key) => SendAsync($"PUT /keys/{name} new", key, "If-None-Match: *");

    public override async Task<ulong> AppendAsync(string log, string text, ulong expectedOffset) =>
        (ulong)(await SendAsync($"POST /queues/{log}/messages?offset={expectedOffset} {text}"))["offset"];

    public override Task TrimAsync(string log, ulong before) => SendAsync($"POST /queues/{log}/purge?before={before}");

    public override async Task<int> ExecuteAsync(string command, string? key = null) =>
        int.Parse((await SendAsync($"POST /machines/length/commands {command}", key)).Text, CultureInfo.InvariantCulture);

    private static WetwareException Explain(JsonNode problem) =>
        new(
            (int)problem["status"]! == 422
                ? FailureReason.Conflict
                : Enum.Parse<FailureReason>($"{problem["code"]}".Replace("-", "", StringComparison.Ordinal), ignoreCase: true),
            $"{problem["detail"]}"
        );

    private async Task<Answer> SendAsync(string line, string? key = null, params string[] headers)
    {
        var answer = await web.SendAsync(line, key is null ? headers : [.. headers, "Idempotency-Key: " + key]);
        return answer.Status < 400 ? answer : throw Explain(JsonNode.Parse(answer.Bytes)!);
    }

    private async IAsyncEnumerable<string> TextsAsync(string path)
    {
        using var response = await web.BeginAsync("GET " + path, "Accept: text/event-stream");
        await foreach (var item in SseParser.Create(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync()).EnumerateAsync())
        {
            var data = JsonNode.Parse(item.Data)!;
            if (item.EventType == "problem")
            {
                throw Explain(data);
            }

            if (data["text"] is { } text)
            {
                yield return (string)text!;
            }
        }
    }
}
