using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>
/// Gives the queue of a subscriber those options of its source that act on stored messages, which the source does not have. A value that
/// the subscriber declares, or that an operator has set, stays.
/// </summary>
/// <remarks>
/// The source has 5 attempts, so the subscriber gets 5, and a key records that. When the source changes to 2, the subscriber still has the
/// recorded value, and follows. If an operator had given it 9 meanwhile, it would keep those.
/// </remarks>
/// <param name="name">The subscriber's queue.</param>
/// <param name="queues">The client.</param>
/// <param name="keys">The key-value store that has the records.</param>
internal sealed class Inheritance(string name, QueueClient queues, KeyClient keys)
{
    private const string DeadLetters = "deadLetters";

    private static readonly string[] s_inherited = ["attemptsMax", DeadLetters, "messagesMax", "bytesMax"];

    private readonly TaskCompletionSource _known = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile PartitionedQueue? _source;

    private string Key => $"declarations/inherited/{name}";

    /// <summary>Names the source, once it has the options that this host declares. Safe for concurrent use.</summary>
    public void Follow(PartitionedQueue source)
    {
        _source = source;
        _known.TrySetResult();
    }

    /// <summary>Describes the first partition of the source, once <see cref="Follow"/> has named it.</summary>
    public async Task<QueueInfo> DescribeSourceAsync(CancellationToken stop)
    {
        await _known.Task.WaitAsync(stop).ConfigureAwait(false);
        return await queues.DescribeAsync(_source!.Partitions[0].Name, stop).ConfigureAwait(false);
    }

    /// <summary>Creates the subscriber's queue with as many partitions as its source, and beside it if it can choose.</summary>
    /// <exception cref="WetwareException">The cluster has refused or not answered.</exception>
    public async Task CreateAsync(QueueOptions own, CancellationToken stop)
    {
        var source = await DescribeSourceAsync(stop).ConfigureAwait(false);
        var options = DeclaredOptions.Merge(own, source.Options, NamesBeside(DeclaredOptions.Of(own), source));
        var partitions = _source!.Partitions.Count;

        // A queue with a dead-letter queue goes to the placement group of that one.
        var placement =
            options.DeadLetters.Length > 0 ? default
            : partitions > 1 ? QueuePlacement.Spread
            : source.Id.Group == GroupInfo.First ? default
            : QueuePlacement.In(source.Id.Group);
        await queues.Placed(placement).OpenPartitionedAsync(name, partitions, options, stop).ConfigureAwait(false);
    }

    /// <summary>Passes a change of the source's options on to the subscriber.</summary>
    /// <returns>Whether the subscriber's options have changed.</returns>
    /// <exception cref="WetwareException">The subscriber cannot have these options, or the cluster has refused or not answered.</exception>
    public async Task<bool> ReconcileAsync(PartitionedQueue queue, CancellationToken stop)
    {
        var source = await DescribeSourceAsync(stop).ConfigureAwait(false);
        var own = DeclarationRecord.Read(await TryGetAsync(QueueOwners.KeyOf(name), stop).ConfigureAwait(false));
        if (own.Pending.Length > 0)
        {
            // Another copy is applying the subscriber's own options, and could undo what this one inherits.
            return false;
        }

        var entry = await TryGetAsync(Key, stop).ConfigureAwait(false);
        var record = DeclarationRecord.Read(entry);
        var identity = await QueueIdentity.OfAsync(queue.Partitions[0], record.Queue, stop).ConfigureAwait(false);
        var before = (identity == record.Queue ? record.Current : null) ?? [];
        var names = NamesBeside(own.Current ?? [], source);

        // The other options do not wait for a dead-letter queue that is out of reach. Its letters stay in the subscriber meanwhile.
        var unreachable = await FindUnreachableAsync(queue, Change, stop).ConfigureAwait(false);
        if (unreachable is not null)
        {
            names = [.. names.Except([DeadLetters])];
        }

        var differs = queue.Partitions.Any(partition => Change(partition.Options) != partition.Options);
        if (differs)
        {
            await UpdateAsync(Change, source, stop).ConfigureAwait(false);
        }

        var now = DeclaredOptions.Of(DeclaredOptions.Merge(default, source.Options, names));
        if (DeclaredOptions.Differences(before, now).Length > 0)
        {
            await TryPutAsync(new(identity, now, [], [], IsClaimed: false), entry?.Revision ?? 0, stop).ConfigureAwait(false);
        }

        if (unreachable is not null)
        {
            throw new WetwareException(
                FailureReason.Invalid,
                $"it cannot inherit the dead-letter queue '{source.Options.DeadLetters}' of '{source.Name}', which is not in its placement "
                    + $"group {unreachable}; give it its own DeadLetters in queueOptions"
            );
        }

        return differs;

        QueueOptions Change(QueueOptions actual) =>
            DeclaredOptions.Merge(actual, source.Options, names.Except(DeclaredOptions.Differences(DeclaredOptions.Of(actual), before)));
    }

    /// <summary>The options to inherit. There are none from a queue that has had subscribers since before cluster level 11.</summary>
    private static string[] NamesBeside(Dictionary<string, string> own, QueueInfo source) =>
        source.Subscribers.Length > 0 && !source.Traits.HasFlag(QueueTraits.Source) ? [] : [.. s_inherited.Except(own.Keys)];

    /// <summary>The placement group of a partition that lacks the dead-letter queue which a change would give it; null if there is none.</summary>
    private async Task<GroupId?> FindUnreachableAsync(
        PartitionedQueue queue,
        Func<QueueOptions, QueueOptions> change,
        CancellationToken stop
    )
    {
        foreach (var partition in queue.Partitions)
        {
            var letters = change(partition.Options).DeadLetters;
            if (letters.Length > 0 && letters != partition.Options.DeadLetters)
            {
                var found = await queues
                    .Commands.Current.QueryAsync(QueueQuery.Find(letters).In(partition.Group), stop)
                    .ConfigureAwait(false);
                if (found.Queue is null)
                {
                    return partition.Group;
                }
            }
        }

        return null;
    }

    private async Task UpdateAsync(Func<QueueOptions, QueueOptions> change, QueueInfo source, CancellationToken stop)
    {
        try
        {
            await queues.UpdateAsync(name, change, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Invalid or FailureReason.Denied)
        {
            throw new WetwareException(
                failure.Reason,
                $"it cannot inherit the options of '{source.Name}', so give it its own in queueOptions: {failure.Message}",
                failure
            );
        }
    }

    /// <summary>Without the right to the keys, a subscriber inherits only the options that it lacks.</summary>
    private async Task<KeyEntry?> TryGetAsync(string key, CancellationToken stop)
    {
        try
        {
            return await keys.GetAsync(key, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            return null;
        }
    }

    private async Task TryPutAsync(DeclarationRecord record, ulong revision, CancellationToken stop)
    {
        try
        {
            await keys.PutAsync(Key, record.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Denied or FailureReason.Conflict)
        {
            // Another copy has written it first, or this one may not.
        }
    }
}
