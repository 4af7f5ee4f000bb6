using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>A server-sent event. A client that connects again sends the last id that it has seen.</summary>
internal readonly record struct ServerEvent(string Name, object Data, string? Id = null)
{
    /// <summary>The size of the message or value in <see cref="Data"/>.</summary>
    public int ContentBytes { get; init; }
}

/// <summary>
/// Sends server-sent events. The framework's writer is not used because it cannot send comment lines, which keep proxies from closing an
/// idle stream.
/// </summary>
internal static class EventStream
{
    public const string MediaType = EventSourceRetry.MediaType;

    /// <summary>The number of one-second waits without an event between two keep-alive comments.</summary>
    private const int QuietPauses = 15;

    /// <summary>What an idle stream may hold while memory is scarce. All streams together then hold a quarter of the quota at most.</summary>
    private const int IdleBytesMax = HttpLimits.BodiesBytesMax / 4 / HttpLimits.WatchesMax;

    /// <summary>How long the response is held back for a first event, so that an early failure can still set the HTTP status.</summary>
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Sends events until the sequence ends. If <c>group</c> names the Raft group that they come from, the stream also ends when that group
    /// has no quorum.
    /// </summary>
    public static async Task<Reply> SendAsync(ApiCall call, Func<GroupId>? group, IAsyncEnumerable<ServerEvent> events)
    {
        var response = call.Context.Response;
        response.ContentType = MediaType;
        // Without this header and DisableBuffering, nginx and the compression of an embedding application hold events back.
        response.Headers["X-Accel-Buffering"] = "no";
        call.Context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        using var life = call.BeginWaiting();
        await using var items = events.GetAsyncEnumerator(life.Token);
        var next = items.MoveNextAsync().AsTask();
        try
        {
            for (; await KeepOpenAsync(next, call, group, life.Token); next = items.MoveNextAsync().AsTask())
            {
                await WriteAsync(call, items.Current, life.Token);
            }
        }
        catch (Exception failure)
            when (response.HasStarted && failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            // After a cancellation the stream just ends. Its client connects again, and then gets the reason if it still applies.
            if (!life.IsCancellationRequested && Problem.Of(failure) is { } problem)
            {
                await response.WriteAsync(Format(new("problem", problem)), life.Token);
            }
        }
        finally
        {
            // Cancel and await the pending MoveNextAsync, because an enumerator cannot be disposed while it runs.
            await life.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Reply.None;
    }

    /// <summary>Charges a stream for a page that has arrived, in place of the one before, which the stream holds until then.</summary>
    /// <exception cref="WetwareException">There is no room. The stream ends, and its client continues later.</exception>
    public static void Hold(ApiCall call, QueueAnswer page)
    {
        const long ItemBytes = 256;
        var bytes =
            page.Entries.Sum(static message => ItemBytes + StoredMessage.BytesOf(message))
            + page.Keys.Sum(static key => ItemBytes + key.Key.Length + key.Value.Length);
        if (bytes > 0)
        {
            call.Held.Resize(bytes);
        }
    }

    private static async Task<bool> KeepOpenAsync(Task<bool> next, ApiCall call, Func<GroupId>? group, CancellationToken stop)
    {
        var response = call.Context.Response;
        for (var pauses = 1; ; pauses++)
        {
            await ((Task)next.WaitAsync(response.HasStarted ? s_pause : s_firstPause, stop)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
            stop.ThrowIfCancellationRequested();
            if (next.IsCompleted)
            {
                return await next;
            }

            // An idle stream still holds its last page. Its client connects again, and loses nothing.
            if (response.HasStarted && call.Held is { Bytes: > IdleBytesMax, IsScarce: true })
            {
                return false;
            }

            if (response.HasStarted && group is not null)
            {
                await call.Account.RequireQuorumAsync(group(), stop);
            }

            if (!response.HasStarted || pauses % QuietPauses == 0)
            {
                await response.WriteAsync(":\n\n", stop);
            }
        }
    }

    private static async Task WriteAsync(ApiCall call, ServerEvent item, CancellationToken stop)
    {
        var response = call.Context.Response;
        if (item.ContentBytes <= HttpLimits.SmallBytesMax)
        {
            await response.WriteAsync(Format(item), stop);
            return;
        }

        var pageBytes = call.Held.Bytes;
        var json = LargeJson.Serialize(item.Data, item.ContentBytes, call.Held);
        await response.WriteAsync(HeadOf(item), stop);
        await Reply.WriteInPartsAsync(response, json, stop);
        await response.WriteAsync("\n\n", stop);
        call.Held.Resize(pageBytes);
    }

    private static string Format(ServerEvent item) => $"{HeadOf(item)}{JsonSerializer.Serialize(item.Data, ApiJson.Options)}\n\n";

    private static string HeadOf(ServerEvent item) => $"event: {item.Name}\n{(item.Id is null ? "" : $"id: {item.Id}\n")}data: ";
}
