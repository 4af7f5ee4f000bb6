using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using LeaseSharing = Wetware.Protocol.Queues.LeaseSharing;

namespace Wetware.Cli.Tests.Contract;

/// <summary>The C# API, of an embedded node or of a client.</summary>
internal sealed class SessionEntry(WetwareSession session) : ProgramEntry
{
    public override async Task<bool> PublishAsync(string queue, string text, string? dedupeKey = null) =>
        (
            await (await FindAsync(queue)).PublishAsync(Bytes(text), dedupeKey is null ? default : PublishOptions.Keyed(dedupeKey))
        ).IsAccepted;

    public override async IAsyncEnumerable<string> FollowAsync(string queue, ulong from)
    {
        await foreach (var message in (await FindAsync(queue)).FollowUntilOutageAsync(QueuePosition.At(from), default))
        {
            yield return Text(message.Payload);
        }
    }

    public override async Task PurgeAsync(string queue) => await (await FindAsync(queue)).PurgeAsync();

    public override Task SetAttemptsAsync(string queue, uint attempts) =>
        session.Queues.UpdateAsync(queue, options => options with { AttemptsMax = attempts });

    public override async Task<string> DeadLettersAsync(string queue) =>
        string.Concat(
            await session
                .Queues.DeadLettersOf(await FindAsync(queue))
                .ListAsync()
                .Select(static one => one.DeadLetter!.Error)
                .ToArrayAsync()
        );

    public override async Task RetryDeadLettersAsync(string queue) =>
        await session.Queues.DeadLettersOf(await FindAsync(queue)).RetryAllAsync();

    public override Task PutAsync(string key, string value, ulong? revision = null) =>
        session.Keys.PutAsync(key, Bytes(value), new() { ExpectedRevision = revision });

    public override async Task<(string Value, ulong Revision)> GetAsync(string key) =>
        await session.Keys.GetAsync(key) is { } entry
            ? (Text(entry.Value), entry.Revision)
            : throw new WetwareException(FailureReason.NotFound, key);

    public override IAsyncEnumerable<string> WatchAsync(string prefix) =>
        from change in session.Keys.FailingInOutages.WatchAsync(prefix)
        where change.Kind == KeyChangeKind.Put
        select Text(change.Value);

    public override async Task<ulong> PassLockAsync(string name, int waitSeconds)
    {
        await using var held = await session.Locks.TryAcquireAsync(name, TimeSpan.FromSeconds(waitSeconds));
        return held?.FencingToken ?? throw new WetwareException(FailureReason.Conflict, name);
    }

    public override async Task<Job[]> ReceiveAsync(string queue, TimeSpan visibility, int max = 1)
    {
        // This repeats the steps of ConsumeAsync, because ConsumeAsync does not show where a batch ends.
        var found = await FindAsync(queue);
        using var source = new LeaseSource(found, visibility);
        LeasedBatch reply;
        while ((reply = await source.LeaseAsync(max, LeaseSharing.Batch, rides: false, default)).Messages.Count == 0)
        {
            await found.RestAsync(default);
        }

        var leases = reply.Messages.ConvertAll(message => source.Keep(message));
        Array.ForEach([.. leases], static lease => lease.Abandon());
        return [.. leases.Select(static lease => new Job(Text(lease.Payload), lease))];
    }

    public override async Task FailAsync(Job job, string error) => await ((Lease)job.Lease).FailAsync(error);

    public override async Task<(ulong Revision, bool IsReplayed)> CommitAsync(Change change, string? key = null)
    {
        var transaction = session.Queues.Transaction().WithIdempotencyKey(key);
        if (change.Create is not null)
        {
            transaction.Expect(change.Create, 0);
        }

        if (change.Ack is not null)
        {
            transaction.Ack((Lease)change.Ack.Lease);
        }

        if (change.PublishTo is not null)
        {
            transaction.Publish(await FindAsync(change.PublishTo), Bytes(change.Text));
        }

        if (change.Create is not null)
        {
            transaction.Put(change.Create, Bytes(change.Text));
        }

        var done = await transaction.CommitWithRevisionAsync();
        return (done.Revision, done.IsReplayed);
    }

    public override async Task<ulong> PublishOnceAsync(string queue, string text, string key) =>
        (await (await session.Queues.FindPartitionedAsync(queue)).PublishAsync(Bytes(text), new() { IdempotencyKey = key })).Offset;

    public override Task CreateOnceAsync(string name, string key) =>
        session.Keys.PutAsync(name, Bytes("new"), new() { ExpectedRevision = 0, IdempotencyKey = key });

    public override async Task<ulong> AppendAsync(string log, string text, ulong expectedOffset) =>
        await (await session.Queues.OpenLogAsync(log)).AppendAsync(Bytes(text), expectedOffset);

    public override async Task TrimAsync(string log, ulong before) => await (await session.Queues.OpenLogAsync(log)).TrimAsync(before);

    public override async Task<int> ExecuteAsync(string command, string? key = null) =>
        int.Parse(await session.Machines.Get("length").ExecuteAsync(Bytes(command).Span, key), CultureInfo.InvariantCulture);

    private static ReadOnlyMemory<byte> Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private Task<MessageQueue> FindAsync(string queue) => session.Queues.FindAsync(queue);
}
