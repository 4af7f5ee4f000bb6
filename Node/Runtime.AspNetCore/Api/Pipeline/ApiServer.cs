using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Host.Startup;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// Serves an API request: authenticates it, applies the limits and the deadline, and turns a failure into an error response. Safe for
/// concurrent use.
/// </summary>
internal sealed class ApiServer(HttpGate gate)
{
    private const int NamedGroupsMax = 8;

    // The cached accounts. Each is keyed by the Life object of its rights, so its entry goes away after the rights change. The anonymous
    // account is keyed by the current run of the node, which is replaced when the node restarts.
    private readonly ConditionalWeakTable<object, Lazy<ApiAccount>> _accounts = [];

    // The quotas of concurrent requests, in the order of OperationTime.
    private readonly SharedQuota[] _places =
    [
        Places(ExceededLimit.Of(HttpLimits.CallsMax), "HTTP requests in progress"),
        Places(ExceededLimit.Of(HttpLimits.CallsMax), "HTTP requests that wait"),
        Places(ExceededLimit.Of(HttpLimits.WatchesMax), "HTTP watches"),
    ];

    public async Task ServeAsync(HttpContext context, Operation operation)
    {
        try
        {
            var (served, run, token) = gate.Admit(context, RouteKind.Api);
            var account = await LogInAsync(run, token);
            var (places, payer) = (_places[(int)operation.Time], token?.Account ?? PeerId.None);
            places.Take(payer, 1);
            try
            {
                HttpGate.Begin(context, bodyBytesMax: null);
                using var deadline = CancellationTokenSource.CreateLinkedTokenSource(account.Ended);
                var memory = gate.MemoryOf(run);
                using var body = new RequestBody(memory.Bodies, payer);

                // Streams can last for long. Under an account, they leave a quarter of the quota to other anonymous requests.
                var holder = operation.Time == OperationTime.Streaming && token is null ? IdempotencyKeys.Anonymous : payer;
                using var held = new HeldMemory(memory.Bodies, holder);
                deadline.CancelAfter(HttpLimits.TransferTimeout);
                await body.ReadAsync(context.Request, operation.BodyLimit, deadline.Token);
                var call = new ApiCall(context, operation, account)
                {
                    Body = body.Bytes,
                    Held = held,
                    Stop = deadline.Token,
                    Draining = served.Ended,
                };
                var reply = await AnswerAsync(call, token, memory, deadline);
                await SendAsync(call, reply);
            }
            finally
            {
                places.Return(payer, 1);
            }
        }
        catch (Exception failure) when (Problem.Of(failure) is { } problem)
        {
            if (context.Response.HasStarted)
            {
                // The response has started, so abort the connection: a partial list must not look complete.
                context.Abort();
                return;
            }

            if (
                operation.Time == OperationTime.Streaming
                && problem.Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable
                && EventSourceRetry.Accepts(context.Request)
            )
            {
                await EventSourceRetry.WriteAsync(context.Response, JsonSerializer.Serialize(problem, ApiJson.Options));
                return;
            }

            await Reply.Of(problem).WriteAsync(context.Response, CancellationToken.None);
        }
    }

    /// <summary>
    /// Creates a quota of concurrent requests, capped at an eighth of the process's file descriptors. Each request takes a descriptor, and
    /// the node needs most of them for its peers and files.
    /// </summary>
    private static SharedQuota Places(ExceededLimit limit, string units) =>
        new(limit with { Value = Math.Min(limit.Value, Descriptors.Max / 8) }, units);

    private async ValueTask<ApiAccount> LogInAsync(NodeRun run, LoginToken? token)
    {
        if (token is null && _accounts.TryGetValue(run, out var anonymous))
        {
            return anonymous.Value;
        }

        var rights = await HttpGate.LogInAsync(
            token is null ? run.Services.AdmitAnonymousAsync() : run.Services.AdmitAsync(token.Account, token.Certificate)
        );
        return _accounts.GetValue(token is null ? run : rights.Life, _ => new(() => new ApiAccount(run, rights))).Value;
    }

    private static async ValueTask<Reply> AnswerAsync(ApiCall call, LoginToken? token, HttpMemory memory, CancellationTokenSource deadline)
    {
        PathNames.CheckQuery(call.Context.Request);
        RefuseUnknown(call);
        var timeout =
            call.Operation.Time == OperationTime.Streaming
                ? TimeSpan.FromTicks(
                    Math.Clamp((token?.End - DateTimeOffset.UtcNow)?.Ticks ?? long.MaxValue, 0, HttpLimits.StreamTimeMax.Ticks)
                )
                : HttpLimits.ActionTimeout + (call.Get(Parameter.Wait) ?? default);
        deadline.CancelAfter(timeout);
        var bytes = call.Operation.ReadsMessages ? QueueLimits.PayloadBytesMax : call.Body.Length;
        using var turn = await memory.TakeTurnAsync(token?.Account ?? PeerId.None, bytes, call.Stop);
        try
        {
            return await call.RunAsync();
        }
        catch (Exception failure)
            when (failure is OperationCanceledException or TimeoutException
                || (call.Stop.IsCancellationRequested && failure is WetwareException or ObjectDisposedException)
            )
        {
            var isEnded = call.Account.Ended.IsCancellationRequested || call.Draining.IsCancellationRequested;
            throw new WetwareException(
                call.Operation.IsRead ? FailureReason.Unavailable : FailureReason.OutcomeUnknown,
                isEnded
                    ? "the node stops, or your rights have changed"
                    : HttpLimits.Late(timeout)
                        + string.Concat(
                            (await call.FindLostGroupsAsync())
                                .Take(NamedGroupsMax)
                                .Select(static group => $"; group {group} has no majority")
                        )
                        + (failure.InnerException is WetwareException last ? $"; the last attempt: {last.Message}" : ""),
                failure
            );
        }
    }

    /// <summary>Rejects unknown query parameters, so that a misspelled or misplaced option is not silently ignored.</summary>
    private static void RefuseUnknown(ApiCall call)
    {
        var known = call.Operation.Parameters.Where(static one => !one.IsHeader).Select(static one => one.Name);
        foreach (var (name, _) in call.Context.Request.Query)
        {
            if (!known.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw Values.Invalid($"there is no parameter '{name}'; this route has {string.Join(", ", known.DefaultIfEmpty("none"))}");
            }
        }

        RequestHeaders.RefuseUnsupported(call.Context.Request, call.Operation.Parameters.Any(static one => one.Name == "If-Match"));
        RequestHeaders.VerifyDigests(call.Context.Request, call.Body.Span);
        if (call.Operation.Takes is null && !call.Body.IsEmpty && !call.Body.Span.SequenceEqual("{}"u8))
        {
            throw Values.Invalid("this route takes no body; its options are query parameters");
        }
    }

    private static async ValueTask SendAsync(ApiCall call, Reply reply)
    {
        var context = call.Context;
        if (context.Response.HasStarted)
        {
            return;
        }

        // Only a read, or a reply that can be undone, may be discarded for lack of memory. Any other reply is for a write that has taken
        // effect or is stored for a repeat. It is small, or was charged while it was built.
        var canDiscard = call.Operation.IsRead || reply.Undo is not null;
        if (canDiscard && context.RequestAborted.IsCancellationRequested)
        {
            await reply.DiscardAsync();
            throw new WetwareException(FailureReason.Unavailable, "the client has left");
        }

        try
        {
            call.Held.Resize(canDiscard ? reply.Body.Length : Math.Min(reply.Body.Length, call.Held.Bytes));
        }
        catch (WetwareException)
        {
            await reply.DiscardAsync();
            throw;
        }

        try
        {
            using var slow = new CancellationTokenSource(HttpLimits.TransferTimeout);
            await reply.WriteAsync(context.Response, slow.Token);
        }
        catch (OperationCanceledException)
        {
            context.Abort();
        }
    }
}
