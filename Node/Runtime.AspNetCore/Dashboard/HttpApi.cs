using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>
/// Adds routes whose requests must pass <c>HttpGate</c>, which authenticates them. Each one gets the caller's session and a deadline. A
/// failure becomes a status code and <c>{"error": "..."}</c>. A route has <see cref="RouteKind.Data"/>, unless its metadata names another
/// kind.
/// </summary>
internal sealed class HttpApi(IEndpointRouteBuilder routes, HttpGate gate, ILogger logger)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private readonly SharedQuota _requests = new(ExceededLimit.Of(HttpLimits.RequestsMax), "HTTP requests in progress");
    private readonly SharedQuota _streams = new(ExceededLimit.Of(HttpLimits.StreamsMax), "live pages");

    /// <summary>Adds a route whose handler returns any kind of result.</summary>
    public IEndpointConventionBuilder Map(string method, string pattern, Func<HttpCall, CancellationToken, Task<IResult>> answer) =>
        Add(method, pattern, async (call, stop) =>
        {
            var result = await WithinAsync(HttpLimits.ActionTimeout, limit => answer(call, limit), stop);
            await result.ExecuteAsync(call.Context);
        });

    /// <summary>
    /// Adds a POST route for an operator's action. The handler returns a sentence that says what it has done, which is logged with the
    /// caller's account.
    /// </summary>
    public void Action(string pattern, Func<HttpCall, CancellationToken, Task<string>> act) =>
        Map(HttpMethods.Post, pattern, async (call, stop) =>
        {
            var done = await act(call, stop);
            var (account, line) = (call.Session.Account.Peer, done.ReplaceLineEndings(" "));
            Log.HttpAction(logger, line, account, call.Context.Connection.RemoteIpAddress);
            return Results.Json(new { done }, JsonSerializerOptions.Web);
        });

    /// <summary>
    /// Adds a GET route for a JSON document. A client that accepts server-sent events receives a fresh copy every second.
    /// </summary>
    public IEndpointConventionBuilder View(string pattern, Func<HttpCall, CancellationToken, Task<object>> read) =>
        Add(HttpMethods.Get, pattern, async (call, stop) =>
        {
            if (EventSourceRetry.Accepts(call.Context.Request))
            {
                await SendEventsAsync(call, limit => RepeatAsync(ReadAsync, limit), stop);
            }
            else
            {
                await call.Context.Response.WriteAsJsonAsync(await ReadAsync(stop), JsonSerializerOptions.Web, stop);
            }

            Task<object> ReadAsync(CancellationToken token) => WithinAsync(HttpLimits.ReadTimeout, end => read(call, end), token);
        });

    /// <summary>Adds a stream of server-sent events.</summary>
    public void Events(string pattern, Func<HttpCall, CancellationToken, IAsyncEnumerable<object>> events) =>
        Add(HttpMethods.Get, pattern, (call, stop) => SendEventsAsync(call, limit => events(call, limit), stop));

    private IEndpointConventionBuilder Add(string method, string pattern, Func<HttpCall, CancellationToken, Task> serve) =>
        routes.MapMethods(pattern, [method], context => ServeAsync(context, serve));

    private async Task ServeAsync(HttpContext context, Func<HttpCall, CancellationToken, Task> serve)
    {
        try
        {
            var (served, run, token) = gate.Admit(
                context,
                context.GetEndpoint()?.Metadata.OfType<RouteKind>().FirstOrDefault() ?? RouteKind.Data
            );
            using var call = await LogInAsync(context, served.Node, token, gate.MemoryOf(run));
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(
                context.RequestAborted,
                call.RightsChanged,
                served.Ended,
                run.Services.Stopped
            );
            _requests.Take(call.Account, 1);
            try
            {
                HttpGate.Begin(context, HttpLimits.RequestBytesMax);
                RequestHeaders.RefuseUnsupported(context.Request, hasEntityTags: false);
                RequestHeaders.RefuseIdempotencyKey(context.Request);
                await serve(call, stop.Token);
            }
            finally
            {
                _requests.Return(call.Account, 1);
            }
        }
        catch (Exception failure) when (StatusOf(failure) is { } status)
        {
            // A response that has started, such as an event stream, just ends. Its client reconnects, and then gets the error if it
            // persists.
            if (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
            {
                await RefuseAsync(
                    context,
                    status,
                    failure is OperationCanceledException ? "the node stops, or your rights have changed" : failure.Message
                );
            }
        }
    }

    private static Task RefuseAsync(HttpContext context, int status, string error)
    {
        if (status == StatusCodes.Status503ServiceUnavailable && EventSourceRetry.Accepts(context.Request))
        {
            return EventSourceRetry.WriteAsync(
                context.Response,
                JsonSerializer.Serialize(new { error, status }, JsonSerializerOptions.Web)
            );
        }

        context.Response.StatusCode = status;
        context.Response.Headers.WWWAuthenticate = status == StatusCodes.Status401Unauthorized ? "Bearer" : null;
        return context.Response.WriteAsJsonAsync(new { error }, JsonSerializerOptions.Web, context.RequestAborted);
    }

    private static async Task<HttpCall> LogInAsync(HttpContext context, WetwareRuntime node, LoginToken? token, HttpMemory memory)
    {
        if (token is null)
        {
            return new HttpCall(context, node, null, null, TimeSpan.MaxValue) { Memory = memory };
        }

        var (held, rights) = await HttpGate.LogInAsync(node.LogInAsync(token.Account, token.Certificate));
        return new HttpCall(context, node, held, rights, token.End - DateTimeOffset.UtcNow) { Memory = memory };
    }

    private static async Task<T> WithinAsync<T>(TimeSpan timeout, Func<CancellationToken, Task<T>> ask, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(timeout);
        try
        {
            return await ask(limit.Token);
        }
        catch (Exception failure)
            when (failure is TimeoutException
                || (limit.IsCancellationRequested && failure is WetwareException or OperationCanceledException)
            )
        {
            stop.ThrowIfCancellationRequested();
            // Prefer the last error of a query that was retried until the timeout: it says why.
            throw failure is OperationCanceledException
            && failure.InnerException is WetwareException { Reason: FailureReason.Unavailable } last
                ? last
                : new WetwareException(FailureReason.OutcomeUnknown, HttpLimits.Late(timeout), failure);
        }
    }

    private async Task SendEventsAsync(HttpCall call, Func<CancellationToken, IAsyncEnumerable<object>> events, CancellationToken stop)
    {
        _streams.Take(call.Account, 1);
        try
        {
            using var life = stop.WithTimeout(TimeSpan.FromTicks(Math.Clamp(call.Valid.Ticks, 0, HttpLimits.StreamTimeMax.Ticks)));
            var response = call.Context.Response;
            response.ContentType = EventSourceRetry.MediaType;
            // Without this header, nginx buffers the events.
            response.Headers["X-Accel-Buffering"] = "no";
            await foreach (var item in events(life.Token))
            {
                await response.WriteAsync($"data: {JsonSerializer.Serialize(item, JsonSerializerOptions.Web)}\n\n", life.Token);
            }
        }
        finally
        {
            _streams.Return(call.Account, 1);
        }
    }

    private static async IAsyncEnumerable<object> RepeatAsync(
        Func<CancellationToken, Task<object>> read,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        using var timer = new PeriodicTimer(s_interval);
        do
        {
            yield return await read(stop);
        } while (await timer.WaitForNextTickAsync(stop));
    }

    /// <summary>The status for a failure; null for a bug, which the web server logs.</summary>
    private static int? StatusOf(Exception failure) =>
        failure is OperationCanceledException or WetwareException { Reason: FailureReason.Unsupported }
            ? StatusCodes.Status503ServiceUnavailable
            : Problem.Of(failure)?.Status;
}
