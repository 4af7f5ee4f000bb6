using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host;

namespace Wetware.Samples.Scheduler;

/// <summary>Takes runs from the queue one after another, runs their programs on its node, and records the results.</summary>
internal sealed partial class Worker(TaskBook book, WetwareSession session, BearerTokens accounts, TimeSpan lease, ILogger logger)
{
    private const int ReasonCharsMax = 512;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>One run at a time, so that no run waits here while other workers are idle.</summary>
    private readonly ConsumeOptions _options = new() { Visibility = lease, Prefetch = 1 };

    /// <summary>Works until it is stopped, and then puts an unfinished run back into the queue.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var run in book.Runs.ConsumeAsync(_options, stop).ConfigureAwait(false))
                {
                    await using var held = run.ConfigureAwait(false);
                    await HandleAsync(run, stop).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (WetwareException failure)
            {
                LogFailure(logger, failure.Message);
                await Task.Delay(s_pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Gives the programs of new tasks to the node, which compiles them before their first run is due.</summary>
    public async Task PrepareAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await FollowAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // A failure only costs time: each run fetches its program itself, and reports why it cannot.
            await Task.Delay(s_pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task FollowAsync()
        {
            await foreach (var task in book.WatchAsync(stop).Where(static task => task.Completions == 0).ConfigureAwait(false))
            {
                await ProgramAsync(task, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task HandleAsync(Lease<RunTicket> run, CancellationToken stop)
    {
        using var held = CancellationTokenSource.CreateLinkedTokenSource(stop, run.Message.Lost);
        var watching = WatchAsync(run.Value, held);
        try
        {
            if (
                await book.FindAsync(run.Value, held.Token).ConfigureAwait(false) is { } task
                && await ProgramAsync(task, held.Token).ConfigureAwait(false) is { } program
            )
            {
                var record = await ExecuteAsync(run, task, program, held.Token).ConfigureAwait(false);
                var settled = record is null ? book.PostponeAsync(run, s_pause, held.Token) : book.RecordAsync(run, record, held.Token);
                await settled.ConfigureAwait(false);
            }
            else
            {
                await run.AckPooledAsync(held.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (held.IsCancellationRequested)
        {
            // The worker is stopping, the task was deleted, or another worker has the run. In the last case, releasing the lease has no
            // effect.
            await run.Message.ReleaseAsync().ConfigureAwait(false);
        }
        finally
        {
            await held.CancelAsync().ConfigureAwait(false);
            await watching.ConfigureAwait(false);
        }
    }

    /// <summary>Cancels a run if its task is deleted.</summary>
    private async Task WatchAsync(RunTicket run, CancellationTokenSource held)
    {
        using var timer = new PeriodicTimer(lease / 3);
        try
        {
            while (await timer.WaitForNextTickAsync(held.Token).ConfigureAwait(false))
            {
                if (await book.FindAsync(run, held.Token).ConfigureAwait(false) is null)
                {
                    await held.CancelAsync().ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException) when (held.IsCancellationRequested)
        {
            return;
        }
        catch (WetwareException failure)
        {
            // Without a quorum, no task can be deleted either.
            LogFailure(logger, failure.Message);
        }
    }

    /// <summary>
    /// Runs the program in the name of its submitter. Returns null if the run should be tried later, because the account or the node runs
    /// too many programs or the node is unavailable.
    /// </summary>
    private async Task<RunRecord?> ExecuteAsync(Lease<RunTicket> run, TaskRecord task, Cid program, CancellationToken cancellationToken)
    {
        using var input = new MemoryStream(task.Input, writable: false);
        using var output = new RunOutput(Limits.OutputBytesMax);
        using var error = new RunOutput(Limits.ErrorBytesMax);
        var request = new ProcessRequest(task.Call is { } call ? [$"{call.Input}", $"{call.Difficulty}"] : task.Arguments)
        {
            Function = task.Call is null ? "" : TaskCall.Function,
            Input = input,
            Output = output,
            Error = error,
        };
        var (began, hasStarted) = (DateTimeOffset.UtcNow, false);
        try
        {
            var account = task.Submitter is null ? null : new TokenAccount(PeerId.Parse(task.Submitter), task.Certificate, task.Grants);
            return await (account is null ? RunInAsync(session) : accounts.ImpersonateAsync(account, RunInAsync)).ConfigureAwait(false);
        }
        catch (WetwareException refused) when (!hasStarted)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return refused is { Reason: FailureReason.Exhausted, Limit.Value: > 0 } or { Reason: FailureReason.Unavailable }
                ? null
                : Record(RunEnding.Refused, null, refused.Message);
        }

        async Task<RunRecord> RunInAsync(WetwareSession owner)
        {
            using var process = await owner.Processes.StartAsync(program, request, cancellationToken).ConfigureAwait(false);
            hasStarted = true;
            var (ended, exitCode, reason) = await FinishAsync(process, output, TimeSpan.FromSeconds(task.Timeout), cancellationToken)
                .ConfigureAwait(false);
            var outcome = await process.WaitAsync(cancellationToken).ConfigureAwait(false);
            return Record(ended, exitCode, reason) with { Result = outcome.Results };
        }

        RunRecord Record(RunEnding ending, uint? exitCode, string reason) =>
            new(
                run.Value.Number,
                run.Message.Attempts,
                ending,
                exitCode,
                reason[..Math.Min(reason.Length, ReasonCharsMax)],
                output.ToArray(),
                error.ToArray(),
                session.Peer.ToString(),
                began,
                DateTimeOffset.UtcNow
            );
    }

    /// <summary>Waits for the end of a program. Kills it if it runs too long, writes too much, or is no longer needed.</summary>
    private static async Task<(RunEnding Ending, uint? ExitCode, string Reason)> FinishAsync(
        RemoteProcess process,
        RunOutput output,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var ended = process.WaitAsync(CancellationToken.None);
        using var awake = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var late = Task.Delay(timeout, awake.Token);
        var first = await Task.WhenAny(ended, output.Exceeded, late).ConfigureAwait(false);
        await awake.CancelAsync().ConfigureAwait(false);
        if (first != ended)
        {
            await process.KillAsync(CancellationToken.None).ConfigureAwait(false);
        }

        var end = await ended.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return output.Exceeded.IsCompleted ? (RunEnding.OutputExceeded, null, $"it wrote more than {Limits.OutputBytesMax} bytes")
            : end.Ending == ProcessEnding.Exited ? (RunEnding.Exited, end.ExitCode, "")
            : end.Ending == ProcessEnding.Trapped ? (RunEnding.Trapped, null, end.Reason)
            : first == late ? (RunEnding.TimedOut, null, $"it ran longer than {timeout.TotalSeconds} s")
            : throw new WetwareException(FailureReason.Unavailable, "the node killed the program");
    }

    /// <summary>Makes sure that the node has the program, and returns its id; null if the task was deleted.</summary>
    private async Task<Cid?> ProgramAsync(TaskRecord task, CancellationToken cancellationToken) =>
        Cid.TryParse(task.Program, out var cid) && await session.Processes.HasAsync(cid, cancellationToken).ConfigureAwait(false) ? cid
        : await book.ProgramAsync(task, cancellationToken).ConfigureAwait(false) is { } program
            ? await session.Processes.PutAsync(program, cancellationToken).ConfigureAwait(false)
        : null;

    [LoggerMessage(1, LogLevel.Warning, "a worker waits: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
