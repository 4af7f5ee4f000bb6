using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wire = Wetware.Protocol.Recurring.Generated;

namespace Wetware.Client;

/// <summary>
/// Messages that the cluster publishes on a schedule, each occurrence exactly once. No client needs to run for that. An account sees the
/// recurring publishes whose queues it may consume or manage. Safe for concurrent use.
/// </summary>
public sealed class RecurringClient
{
    private readonly ISessionSource _source;
    private readonly QueueClient _queues;

    internal RecurringClient(ISessionSource source, QueueClient queues) => (_source, _queues) = (source, queues);

    /// <summary>
    /// Creates or replaces a recurring publish. Setting the same definition again changes nothing, so each instance of an application can
    /// call this at its start. A paused recurring publish stays paused. Needs the rights to manage the queue and to publish to it.
    /// </summary>
    /// <exception cref="WetwareException">
    /// The definition is invalid, its queue does not exist, or no quorum answered.
    /// For an invalid cron expression, the exception's message names the position of the error.
    /// </exception>
    public async Task<RecurringStatus> SetAsync(RecurringPublish definition, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(definition);
        RecurringCodec.Validate(definition);

        // Build one message as a test, so that a message that could never be published is refused now.
        var queue = await _queues.FindPartitionedAsync(definition.Queue, cancellationToken).ConfigureAwait(false);
        RecurringMessages.AddOccurrence(_queues.Transaction(), queue, definition, DateTimeOffset.UnixEpoch);

        return await ChangeAsync(definition.Name, wire => RecurringCodec.Write(wire.InitSet(), definition), cancellationToken)
            .ConfigureAwait(false)
            ?? throw Unknown(definition.Name);
    }

    /// <summary>Returns a recurring publish; null if there is none with this name.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<RecurringStatus?> GetAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        RecurringCodec.RequireName(name);
        return (await ReadAsync(name, after: "", cancellationToken).ConfigureAwait(false)).FirstOrDefault();
    }

    /// <summary>Returns all recurring publishes, in the order of their names.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<IReadOnlyList<RecurringStatus>> ListAsync(CancellationToken cancellationToken = default)
    {
        var all = new List<RecurringStatus>();
        while (await ReadAsync("", all.Count > 0 ? all[^1].Definition.Name : "", cancellationToken).ConfigureAwait(false) is [_, ..] page)
        {
            all.AddRange(page);
        }

        return all;
    }

    /// <summary>Publishes no further occurrence until <see cref="ResumeAsync"/>. Needs the right to manage the queue.</summary>
    /// <exception cref="WetwareException">There is no such recurring publish, or no quorum answered.</exception>
    public async Task<RecurringStatus> PauseAsync(string name, CancellationToken cancellationToken = default) =>
        await ChangeAsync(name, static wire => wire.SetPause(), cancellationToken).ConfigureAwait(false) ?? throw Unknown(name);

    /// <summary>Ends a pause. The occurrences during it are not published. Needs the rights to manage the queue and to publish to it.</summary>
    /// <inheritdoc cref="PauseAsync" path="/exception"/>
    public async Task<RecurringStatus> ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        await ChangeAsync(name, static wire => wire.SetResume(), cancellationToken).ConfigureAwait(false) ?? throw Unknown(name);

    /// <summary>Publishes the message once now, also during a pause. The schedule does not change. Needs the right to publish.</summary>
    /// <exception cref="WetwareException">There is no such recurring publish, its queue is full or missing, or no quorum answered.</exception>
    public async Task<PublishResult> TriggerAsync(string name, CancellationToken cancellationToken = default)
    {
        var transaction = _queues.Transaction();
        await AddTriggerAsync(transaction, name, idempotencyKey: null, cancellationToken).ConfigureAwait(false);
        return (await transaction.CommitAsync(cancellationToken).ConfigureAwait(false))[0];
    }

    /// <summary>
    /// Removes a recurring publish. The messages that it has already published stay in the queue. Needs the right to manage the queue.
    /// </summary>
    /// <returns>False if there was none, which is also the result if the first attempt's answer was lost.</returns>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<bool> RemoveAsync(string name, CancellationToken cancellationToken = default) =>
        await ChangeAsync(name, static wire => wire.SetRemove(), cancellationToken).ConfigureAwait(false) is not null;

    internal static WetwareException Unknown(string name) => new(FailureReason.NotFound, $"there is no recurring publish '{name}'");

    /// <inheritdoc cref="RecurringMessages.AddTrigger"/>
    internal async Task AddTriggerAsync(QueueTransaction transaction, string name, string? idempotencyKey, CancellationToken stop)
    {
        var definition = (await GetAsync(name, stop).ConfigureAwait(false) ?? throw Unknown(name)).Definition;
        var queue = await _queues.FindPartitionedAsync(definition.Queue, stop).ConfigureAwait(false);
        RecurringMessages.AddTrigger(transaction, queue, definition, idempotencyKey);
    }

    private static byte[] Encode(string name, Action<Wire.Change.Builder> write)
    {
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Wire.Change.Builder>();
        wire.SetName(name);
        write(wire);
        return message.ToArray();
    }

    private Task<List<RecurringStatus>> ReadAsync(string name, string after, CancellationToken stop) =>
        AskAsync(
            async service =>
            {
                using var answer = service.ListRecurring(name, after, stop);
                var page = new List<RecurringStatus>();
                foreach (var status in (await answer.ConfigureAwait(false)).Statuses)
                {
                    page.Add(RecurringCodec.Decode(status.ToArray()));
                }

                return page;
            },
            stop
        );

    private Task<RecurringStatus?> ChangeAsync(string name, Action<Wire.Change.Builder> write, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(name);
        RecurringCodec.RequireName(name);
        var change = Encode(name, write);
        return AskAsync(
            async service =>
            {
                using var answer = service.ChangeRecurring(change, stop);
                return (await answer.ConfigureAwait(false)).Status.ToArray() is [_, ..] status ? RecurringCodec.Decode(status) : null;
            },
            stop
        );
    }

    /// <summary>
    /// Makes a call, and retries it like a query. That is safe for changes too, because each change sets an absolute state and so is
    /// idempotent.
    /// </summary>
    private async Task<T> AskAsync<T>(Func<QueueService.Client, Task<T>> ask, CancellationToken stop)
    {
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            try
            {
                return await _source.CallAsync(services => ask(services.Queue), stop).ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                if (!await _source.RetryQueryAsync(failure, since, stop).ConfigureAwait(false))
                {
                    throw;
                }
            }
        }
    }
}
