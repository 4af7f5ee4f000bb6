using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Wetware.Core;
using Wetware.Host;

namespace Wetware.Samples.Scheduler;

/// <summary>The tasks over REST. Every error is an object with a line of text, <c>error</c>.</summary>
/// <param name="book">The tasks.</param>
/// <param name="guard">Authorizes each request by its bearer token; null in an open cluster.</param>
/// <param name="time">The clock.</param>
internal sealed class TaskApi(TaskBook book, BearerTokens? guard, TimeProvider time)
{
    public void Map(WebApplication app)
    {
        app.UseStatusCodePages(static context =>
            Error(
                    context.HttpContext.Response.StatusCode,
                    $"{context.HttpContext.Request.Method} {context.HttpContext.Request.Path} is not served here"
                )
                .ExecuteAsync(context.HttpContext)
        );
        app.Use(AnswerFailuresAsync);
        app.Use(AuthorizeAsync);
        app.MapGet("/tasks", ListAsync);
        app.MapGet("/tasks/{id}", GetAsync);
        app.MapPost("/tasks", SubmitAsync);
        app.MapDelete("/tasks/{id}", DeleteAsync);
    }

    private static async Task AnswerFailuresAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context).ConfigureAwait(false);
        }
        catch (BadSubmissionException bad)
        {
            await Error(bad.Status, bad.Message).ExecuteAsync(context).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            await Error(StatusCodes.Status503ServiceUnavailable, failure.Message).ExecuteAsync(context).ConfigureAwait(false);
        }
    }

    private static IResult Error(int status, string message) => Results.Json(new { error = message }, statusCode: status);

    private static IResult NoTask(string id) => Error(StatusCodes.Status404NotFound, $"there is no task '{id}'");

    private static string State(TaskRecord task, int running) =>
        task.Completions == task.Repeats ? "done"
        : running > 0 ? "running"
        : "waiting";

    private static object Brief(TaskRecord task, int running) =>
        new
        {
            task.Id,
            task.Description,
            State = State(task, running),
            task.Completions,
            task.Duration,
            task.Call?.Difficulty,
            task.Start,
            task.Delay,
            task.Repeats,
            task.Timeout,
            task.Program,
            task.Submitted,
            task.Call?.Input,
            Result = task.Runs is [.., var last] ? last.Result : null,
        };

    private static object Full(TaskRecord task, int running) =>
        new
        {
            task.Id,
            task.Description,
            State = State(task, running),
            task.Completions,
            task.Duration,
            task.Call?.Difficulty,
            task.Start,
            task.Delay,
            task.Repeats,
            task.Timeout,
            task.Program,
            task.Submitted,
            task.Submitter,
            Args = task.Arguments,
            Complete = task.Completions,
            Input = (object?)task.Call?.Input ?? Encoding.UTF8.GetString(task.Input),
            Runs = task.Runs.Select(static run => new
            {
                run.Number,
                run.Attempt,
                Ending = Name(run.Ending),
                run.ExitCode,
                run.Reason,
                run.Result,
                Output = Encoding.UTF8.GetString(run.Output),
                Error = Encoding.UTF8.GetString(run.Error),
                run.Worker,
                run.Began,
                run.Ended,
            }),
        };

    private static string Name(RunEnding ending) =>
        ending switch
        {
            RunEnding.Exited => "exited",
            RunEnding.Trapped => "trapped",
            RunEnding.TimedOut => "timed out",
            RunEnding.OutputExceeded => "output exceeded",
            RunEnding.Refused => "refused",
            _ => "lost",
        };

    private async Task AuthorizeAsync(HttpContext context, RequestDelegate next)
    {
        var (request, right) = (context.Request, HttpMethods.IsGet(context.Request.Method) ? "read" : "write");
        try
        {
            if (guard is not null)
            {
                var token = request.Headers.Authorization.ToString();
                await guard.AuthorizeAsync(token, "queues", right, "scheduler").ConfigureAwait(false);
                if (HttpMethods.IsPost(request.Method))
                {
                    context.Features.Set(await guard.AuthorizeAsync(token, "processes", "", "").ConfigureAwait(false));
                }
            }
            else if (request.Headers.Origin.Count > 0)
            {
                // Without tokens, any web page could make a browser post a form to this host.
                throw new WetwareException(FailureReason.Denied, "requests from web sites are refused");
            }
            else if (
                !IPAddress.TryParse(request.Host.Host, out _) && !request.Host.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            )
            {
                // DNS rebinding: the name of a web site can resolve to this host. The site's pages could then read the tasks, with requests
                // that have no Origin header.
                throw new WetwareException(FailureReason.Denied, "without --authority, the host must be localhost or an IP address");
            }
        }
        catch (WetwareException refused) when (refused.Reason is FailureReason.Invalid or FailureReason.Denied)
        {
            context.Response.Headers.WWWAuthenticate = "Bearer";
            var status = refused.Reason == FailureReason.Invalid ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden;
            await Error(status, refused.Message).ExecuteAsync(context).ConfigureAwait(false);
            return;
        }

        await next(context).ConfigureAwait(false);
    }

    private async Task<IResult> ListAsync(CancellationToken cancellationToken)
    {
        var running = await book.RunningAsync(cancellationToken).ConfigureAwait(false);
        var tasks = await book.ListAsync(cancellationToken).ConfigureAwait(false);
        return Results.Json(tasks.Select(task => Brief(task, running.GetValueOrDefault(task.Id))));
    }

    private async Task<IResult> GetAsync(string id, CancellationToken cancellationToken)
    {
        var running = await book.RunningAsync(cancellationToken).ConfigureAwait(false);
        return await book.FindAsync(id, cancellationToken).ConfigureAwait(false) is { } task
            ? Results.Json(Full(task, running.GetValueOrDefault(id)))
            : NoTask(id);
    }

    private async Task<IResult> SubmitAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (task, program) = await Submission.ReadAsync(request, time.GetUtcNow(), cancellationToken).ConfigureAwait(false);
        if (request.HttpContext.Features.Get<TokenAccount>() is { } account)
        {
            task = task with { Submitter = account.Peer.ToString(), Certificate = account.Certificate, Grants = account.Grants };
        }

        return await book.SubmitAsync(task, program, cancellationToken).ConfigureAwait(false) switch
        {
            SubmitOutcome.Accepted => Results.Created($"/tasks/{task.Id}", Full(task, 0)),
            SubmitOutcome.IdTaken => Error(StatusCodes.Status409Conflict, $"the id '{task.Id}' is that of a task"),
            _ => Error(StatusCodes.Status507InsufficientStorage, "the cluster has no room for another task; delete some"),
        };
    }

    private async Task<IResult> DeleteAsync(string id, CancellationToken cancellationToken) =>
        await book.DeleteAsync(id, cancellationToken).ConfigureAwait(false) ? Results.NoContent() : NoTask(id);
}
