using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Recurring.Generated;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Answers the calls of a session about recurring (scheduled) publishes. Access to each is decided by the session's rights to its queue.
/// </summary>
internal sealed class RecurringHandler(RecurringStore store, SessionRights rights)
{
    public async ValueTask ListAsync(CallContext<QueueService.ListRecurringParams.Reader, QueueService.ListRecurringResults.Builder> call)
    {
        var name = PeerText.Read(call.Params.Name);
        var after = PeerText.Read(call.Params.After);
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        List<RecurringStatus> shown = [];
        if (name.Length > 0)
        {
            RecurringCodec.RequireName(name);
            shown = (await store.GetAsync(name, call.Cancellation).ConfigureAwait(false)).Status is { } one && Sees(one) ? [one] : [];
        }

        while (
            name.Length == 0 && shown.Count == 0 && await store.ListAsync(after, call.Cancellation).ConfigureAwait(false) is [_, ..] page
        )
        {
            shown = page.FindAll(Sees);
            after = page[^1].Definition.Name;
        }

        var list = call.Results.InitStatuses(shown.Count);
        for (var i = 0; i < shown.Count; i++)
        {
            list.SetData(i, Show(shown[i]));
        }
    }

    public async ValueTask ChangeAsync(
        CallContext<QueueService.ChangeRecurringParams.Reader, QueueService.ChangeRecurringResults.Builder> call
    )
    {
        var (name, kind, wanted) = Read(call.Params.Change.Memory);
        using var permit = await rights.Life.Limiter.ForItemAsync(call.Cancellation).ConfigureAwait(false);
        while (true)
        {
            var (old, revision) = await store.GetAsync(name, call.Cancellation).ConfigureAwait(false);
            if (wanted is null && (old is null || !Sees(old)))
            {
                return;
            }

            var now = await store.ReadDateAsync().ConfigureAwait(false);
            var status = wanted is null ? Change(old!, kind, now) : Set(old, wanted, now);
            if (
                (status is not null && old is not null && RecurringCodec.Encode(status).AsSpan().SequenceEqual(RecurringCodec.Encode(old)))
                || await store.TryStoreAsync(name, revision, status, call.Cancellation).ConfigureAwait(false)
            )
            {
                call.Results.SetStatus(Show(status ?? old!));
                return;
            }
        }
    }

    private static (string Name, Wire.Change.Which Kind, RecurringPublish? Wanted) Read(ReadOnlyMemory<byte> change)
    {
        using var message = new ScratchReader(change);
        var wire = message.GetRoot<Wire.Change.Reader>();
        var name = PeerText.Read(wire.Name);
        RecurringCodec.RequireName(name);
        if (wire.Which != Wire.Change.Which.Set)
        {
            return (name, wire.Which, null);
        }

        var wanted = RecurringCodec.Read(wire.Set) with { Name = name };
        RecurringCodec.Validate(wanted);
        GrantText.RequireFree(wanted.Queue, "queue");
        return (name, wire.Which, wanted with { TimeZone = new Schedule(wanted).ZoneName });
    }

    private static byte[] Show(RecurringStatus status)
    {
        try
        {
            return RecurringCodec.Encode(
                status.IsPaused ? status : status with { Next = new Schedule(status.Definition).After(status.Cursor) }
            );
        }
        catch (WetwareException failure)
        {
            // This host does not know the time zone, so the node could not publish if it were the leader.
            return RecurringCodec.Encode(status with { Problem = status.Problem ?? failure.Message });
        }
    }

    /// <summary>
    /// Moves the cursor (the time up to which occurrences are handled) to now, skipping earlier occurrences. It never moves back, so none
    /// is published twice.
    /// </summary>
    private static RecurringStatus Restart(RecurringStatus status, DateTimeOffset now) =>
        status with
        {
            Cursor = now > status.Cursor ? now : status.Cursor,
        };

    private RecurringStatus Set(RecurringStatus? old, RecurringPublish wanted, DateTimeOffset now)
    {
        if (old is not null && !Sees(old))
        {
            throw new WetwareException(FailureReason.Denied, $"recurring publish '{wanted.Name}' exists for a queue that is not granted");
        }

        Require(wanted, GrantText.Manage);
        Require(wanted, GrantText.Publish);
        Require(old?.Definition ?? wanted, GrantText.Manage);
        var status = (old ?? new() { Definition = wanted }) with
        {
            Definition = wanted,
            Quota = rights.QueueBytesMax,
            Owner = rights.Account,
        };
        return
            old?.Definition is { } before
            && (before.Cron, before.Interval, before.TimeZone) == (wanted.Cron, wanted.Interval, wanted.TimeZone)
            ? status
            : Restart(status, now);
    }

    private RecurringStatus? Change(RecurringStatus old, Wire.Change.Which kind, DateTimeOffset now)
    {
        Require(old.Definition, GrantText.Manage);
        switch (kind)
        {
            case Wire.Change.Which.Pause:
                return old with { IsPaused = true, Problem = null };
            case Wire.Change.Which.Resume:
                Require(old.Definition, GrantText.Publish);
                return old.IsPaused ? Restart(old with { IsPaused = false }, now) : old;
            case Wire.Change.Which.Remove:
                return null;
            default:
                throw new WetwareException(
                    FailureReason.Unsupported,
                    $"this node does not know the change; it runs Wetware {Protocol.Release.Current}"
                );
        }
    }

    /// <summary>
    /// Whether the session may see a recurring publish. Its definition contains a message's payload, so seeing it needs the right to
    /// consume or manage the queue. The right to publish is not enough.
    /// </summary>
    private bool Sees(RecurringStatus status) =>
        rights.Allows(ServiceNames.Queues, GrantText.Consume, status.Definition.Queue)
        || rights.Allows(ServiceNames.Queues, GrantText.Manage, status.Definition.Queue);

    private void Require(RecurringPublish definition, string action) => rights.Require(ServiceNames.Queues, action, definition.Queue);
}
