using System.Globalization;
using System.Text.Json;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Queues;

namespace Wetware.Samples.Scheduler;

/// <summary>
/// The tasks, programs and runs in the replicated state of the cluster. Tasks and programs are keys, runs are messages in a queue. Every
/// change is one transaction: it replaces the version of the task that was read, or has no effect. Safe for concurrent use.
/// </summary>
internal sealed class TaskBook
{
    private const string Tasks = "scheduler/tasks/";
    private const string Programs = "scheduler/programs/";
    private const string RunsName = "scheduler/runs";
    private static readonly JsonPayloadSerializer<RunTicket> s_tickets = new(TicketJson.Default.RunTicket);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    private readonly WetwareSession _session;

    private TaskBook(WetwareSession session, MessageQueue<RunTicket> runs) => (_session, Runs) = (session, runs);

    /// <summary>The queue of runs, with one message for each run that is waiting or in progress.</summary>
    public MessageQueue<RunTicket> Runs { get; }

    /// <summary>Opens the queue of runs, and creates it if it is missing.</summary>
    public static async Task<TaskBook> OpenAsync(WetwareSession session, CancellationToken cancellationToken)
    {
        var options = new QueueOptions(AttemptsMax: Limits.AttemptsMax);
        return new(session, await session.Queues.OpenAsync(RunsName, s_tickets, options, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Stores a task and its program, and adds its runs to the queue. If it fails, nothing is stored.</summary>
    public async Task<SubmitOutcome> SubmitAsync(TaskRecord task, ReadOnlyMemory<byte> program, CancellationToken cancellationToken)
    {
        task = task with { Pieces = (program.Length + Limits.PieceBytes - 1) / Limits.PieceBytes };
        var submit = _session.Queues.Transaction().Expect(Tasks + task.Id, revision: 0);
        submit.Put(Tasks + task.Id, JsonSerializer.SerializeToUtf8Bytes(task));
        for (var piece = 0; piece < task.Pieces; piece++)
        {
            var start = piece * Limits.PieceBytes;
            submit.Put(PieceKey(task, piece), program.Slice(start, Math.Min(Limits.PieceBytes, program.Length - start)));
        }

        for (var number = 1; number <= task.Repeats; number++)
        {
            var wait = TimeSpan.FromSeconds(task.Start + ((number - 1) * task.Delay));
            submit.Publish(Runs, new RunTicket(task.Id, number, task.Submission), new PublishOptions { Delay = wait });
        }

        try
        {
            await submit.CommitAsync(cancellationToken).ConfigureAwait(false);
            return SubmitOutcome.Accepted;
        }
        catch (WetwareException taken) when (taken.Reason == FailureReason.Conflict)
        {
            return SubmitOutcome.IdTaken;
        }
        catch (WetwareException full) when (full.Reason == FailureReason.Exhausted)
        {
            return SubmitOutcome.Full;
        }
    }

    /// <summary>All tasks, in the order of their submission.</summary>
    public async Task<IReadOnlyList<TaskRecord>> ListAsync(CancellationToken cancellationToken)
    {
        var tasks = new List<TaskRecord>();
        await foreach (var entry in _session.Keys.ListAsync(Tasks, cancellationToken).ConfigureAwait(false))
        {
            tasks.Add(Read<TaskRecord>(entry.Value));
        }

        return [.. tasks.OrderBy(static task => task.Submitted)];
    }

    /// <summary>Each new version of a task.</summary>
    public IAsyncEnumerable<TaskRecord> WatchAsync(CancellationToken cancellationToken) =>
        _session
            .Keys.WatchAsync(Tasks, cancellationToken: cancellationToken)
            .Where(static change => !change.Value.IsEmpty)
            .Select(static change => Read<TaskRecord>(change.Value));

    /// <summary>A task; null if there is none.</summary>
    public async Task<TaskRecord?> FindAsync(string id, CancellationToken cancellationToken) =>
        await _session.Keys.GetAsync(Tasks + id, cancellationToken).ConfigureAwait(false) is { } entry
            ? Read<TaskRecord>(entry.Value)
            : null;

    /// <summary>The task of a run; null if the task was deleted.</summary>
    public async Task<TaskRecord?> FindAsync(RunTicket run, CancellationToken cancellationToken) =>
        await FindAsync(run.Task, cancellationToken).ConfigureAwait(false) is { } task && task.Submission == run.Submission ? task : null;

    /// <summary>For each task id, the number of runs that workers have leased at present.</summary>
    public async Task<IReadOnlyDictionary<string, int>> RunningAsync(CancellationToken cancellationToken)
    {
        var running = new Dictionary<string, int>(StringComparer.Ordinal);
        await foreach (var run in Runs.Messages.ScanAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            if (run.State == MessageState.Leased)
            {
                var task = Read<RunTicket>(run.Payload).Task;
                running[task] = running.GetValueOrDefault(task) + 1;
            }
        }

        return running;
    }

    /// <summary>
    /// Deletes a task and its program. Its runs stay in the queue, and workers discard them when they find that the task is gone.
    /// </summary>
    /// <returns>Whether the task existed.</returns>
    public async Task<bool> DeleteAsync(string id, CancellationToken cancellationToken)
    {
        while (await _session.Keys.GetAsync(Tasks + id, cancellationToken).ConfigureAwait(false) is { } entry)
        {
            var task = Read<TaskRecord>(entry.Value);
            var delete = _session.Queues.Transaction().Expect(entry.Key, entry.Revision).Delete(entry.Key);
            for (var piece = 0; piece < task.Pieces; piece++)
            {
                delete.Delete(PieceKey(task, piece));
            }

            if (await TryCommitAsync(delete, cancellationToken).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The program of a task; null if the task was deleted.</summary>
    public async Task<byte[]?> ProgramAsync(TaskRecord task, CancellationToken cancellationToken)
    {
        using var program = new MemoryStream();
        for (var piece = 0; piece < task.Pieces; piece++)
        {
            if (await _session.Keys.GetAsync(PieceKey(task, piece), cancellationToken).ConfigureAwait(false) is not { } entry)
            {
                return null;
            }

            program.Write(entry.Value.Span);
        }

        var bytes = program.ToArray();
        Invariant.Check(Cid.Of(bytes).ToString() == task.Program);
        return bytes;
    }

    /// <summary>Records the result of a run once, and removes the run from the queue. Does nothing if another worker has the run.</summary>
    public async Task RecordAsync(Lease<RunTicket> run, RunRecord record, CancellationToken cancellationToken)
    {
        while (!run.Message.Lost.IsCancellationRequested)
        {
            var leave = _session.Queues.Transaction().Ack(run);
            await AddAsync(leave, run.Value, record, cancellationToken).ConfigureAwait(false);
            if (await TryCommitAsync(leave, cancellationToken).ConfigureAwait(false))
            {
                return;
            }

            // Another run of the task has ended meanwhile, or the lease is lost.
            await Task.Delay(s_pause, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Puts a run behind the others. Unlike a nack, this uses up no attempt.</summary>
    public Task PostponeAsync(Lease<RunTicket> run, TimeSpan delay, CancellationToken cancellationToken) =>
        TryCommitAsync(
            _session.Queues.Transaction().Ack(run).Publish(Runs, run.Value, new PublishOptions { Delay = delay }),
            cancellationToken
        );

    /// <summary>
    /// Records as lost the runs that have used up their attempts because their workers died, and removes them from the queue. Writes
    /// nothing if there are none.
    /// </summary>
    public async Task BuryAsync(CancellationToken cancellationToken)
    {
        if ((await Runs.Messages.StatsAsync(cancellationToken).ConfigureAwait(false)).Dead == 0)
        {
            return;
        }

        await foreach (var dead in Runs.Messages.ScanAsync(deadOnly: true, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            var ticket = Read<RunTicket>(dead.Payload);
            var now = DateTimeOffset.UtcNow;
            var reason = string.Create(CultureInfo.InvariantCulture, $"{dead.Attempts} workers were lost with it");
            var record = new RunRecord(ticket.Number, dead.Attempts, RunEnding.Lost, ExitCode: null, reason, [], [], Worker: "", now, now);
            var leave = _session.Queues.Transaction().Drop(Runs.Messages, dead.Offset);
            await AddAsync(leave, ticket, record, cancellationToken).ConfigureAwait(false);

            // The commit fails if another node has removed the run first, or if the task has changed. The next call handles any run that
            // remains.
            await TryCommitAsync(leave, cancellationToken).ConfigureAwait(false);
        }
    }

    private static T Read<T>(ReadOnlyMemory<byte> payload) => JsonSerializer.Deserialize<T>(payload.Span)!;

    private static string PieceKey(TaskRecord task, int piece) =>
        string.Create(CultureInfo.InvariantCulture, $"{Programs}{task.Submission}/{piece}");

    /// <summary>Adds the result of a run to its task, if the task still exists.</summary>
    private async Task AddAsync(QueueTransaction leave, RunTicket run, RunRecord record, CancellationToken cancellationToken)
    {
        if (await _session.Keys.GetAsync(Tasks + run.Task, cancellationToken).ConfigureAwait(false) is not { } entry)
        {
            return;
        }

        var task = Read<TaskRecord>(entry.Value);
        if (task.Submission == run.Submission)
        {
            leave.Expect(entry.Key, entry.Revision).Put(entry.Key, JsonSerializer.SerializeToUtf8Bytes(task.With(record)));
        }
    }

    /// <summary>Commits a transaction.</summary>
    /// <returns>False if the task has changed since it was read, or if another node has ended the run.</returns>
    private static async Task<bool> TryCommitAsync(QueueTransaction transaction, CancellationToken cancellationToken)
    {
        try
        {
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException changed) when (changed.Reason is FailureReason.Conflict or FailureReason.NotFound)
        {
            return false;
        }
    }
}
