using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>
/// Gives a queue the options that this build declares, unless the declaration of a later build of the application has replaced them. Not
/// safe for concurrent use.
/// </summary>
internal sealed class QueueDeclaration(string name, QueueOptions options, QueueClient queues, KeyClient keys, ILogger logger)
{
    private readonly DeclarationKeeper _keeper = new(QueueOwners.KeyOf(name), $"queue '{name}'", DeclaredOptions.Of(options), keys, logger);
    private bool _hasSeenDeadLetters;

    /// <summary>
    /// Writes the key that tells producers that an application declares the queue's options. Does nothing if this client has no right to
    /// write it.
    /// </summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    private static async Task MarkOwnedAsync(string name, KeyClient keys, CancellationToken stop)
    {
        try
        {
            if (await keys.GetAsync(QueueOwners.KeyOf(name), stop).ConfigureAwait(false) is null)
            {
                var blank = DeclarationRecord.Read(null).Encode();
                await keys.PutAsync(QueueOwners.KeyOf(name), blank, new() { ExpectedRevision = 0 }, stop).ConfigureAwait(false);
            }
        }
        catch (WetwareException failure) when (!Outages.IsOutage(failure))
        {
            // Another instance of the application wrote the key first, or this client has no right to write it. In the second case, a
            // producer gets a conflict that names the options.
        }
    }

    /// <summary>Creates the queue. A subscriber gives the way to create it with what it inherits.</summary>
    /// <exception cref="WetwareException">
    /// Another instance of the application has just created it with other options (a conflict), or the cluster has refused.
    /// </exception>
    public async Task CreateAsync(Inheritance? inheritance, CancellationToken stop)
    {
        await MarkOwnedAsync(name, keys, stop).ConfigureAwait(false);
        await CreateDeadLettersAsync(queues, stop).ConfigureAwait(false);
        await (inheritance?.CreateAsync(options, stop) ?? queues.OpenPartitionedAsync(name, partitions: 1, options, stop)).ConfigureAwait(
            false
        );
        _keeper.HasCreated = true;
    }

    /// <summary>Records the declaration, and applies it to the queue if it is the one in force.</summary>
    /// <returns>Whether the queue may have changed.</returns>
    /// <exception cref="WetwareException">The queue cannot have these options, or the cluster has refused or not answered.</exception>
    public async Task<bool> ReconcileAsync(PartitionedQueue queue, CancellationToken stop)
    {
        var first = queue.Partitions[0];
        var getsKeys = first.Options.Dedupe != options.Dedupe;
        if (getsKeys)
        {
            if (
                !options.Dedupe
                || !(await queues.DescribeAsync(first.Name, stop).ConfigureAwait(false)).Traits.HasFlag(QueueTraits.Provisional)
            )
            {
                throw new WetwareException(
                    FailureReason.Invalid,
                    "deduplication cannot be switched on or off; use a queue with another name"
                );
            }

            // A declaration without options has created the queue.
            await queues.UpdateAsync(name, static actual => actual with { Dedupe = true }, stop).ConfigureAwait(false);
        }

        try
        {
            return await _keeper
                    .ReconcileAsync(recorded => QueueIdentity.OfAsync(first, recorded, stop), CheckAsync, ApplyAsync, stop)
                    .ConfigureAwait(false) || getsKeys;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied && Has(first, DeclaredOptions.Of(options).Keys))
        {
            // A missing right is no error if the queue already has the declared options.
            return getsKeys;
        }

        async Task CheckAsync(string[] names)
        {
            await CreateDeadLettersAsync(queues.Placed(QueuePlacement.In(first.Group)), stop).ConfigureAwait(false);
            await QueueUpdate.PlanAsync(first.Binding.Commands, first.Name, Change(names), stop).ConfigureAwait(false);
        }

        async Task ApplyAsync(string[] names)
        {
            if (!(await queues.FindPartitionedAsync(name, stop).ConfigureAwait(false)).Partitions.All(one => Has(one, names)))
            {
                await queues.UpdateAsync(name, Change(names), stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Checks that the dead-letter queue exists. It is created only if this instance has never seen it, so one that an operator has deleted
    /// stays deleted.
    /// </summary>
    /// <exception cref="WetwareException">
    /// The dead-letter queue has been deleted since this instance saw it, or the cluster has refused or not answered.
    /// </exception>
    public async Task RequireDeadLettersAsync(MessageQueue first, CancellationToken stop)
    {
        // Skip this if the queue names another dead-letter queue: a later build or an operator has set it.
        var letters = options.DeadLetters;
        if (letters.Length == 0 || letters != first.Options.DeadLetters)
        {
            return;
        }

        try
        {
            await queues.DescribeAsync(letters, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            // The cluster moves the dead letters, so this client needs no right to that queue.
        }
        catch (WetwareException absent) when (absent.Reason == FailureReason.NotFound)
        {
            if (_hasSeenDeadLetters && await queues.CountPartitionsAsync(letters, stop).ConfigureAwait(false) == 0)
            {
                throw new WetwareException(FailureReason.NotFound, $"its dead-letter queue '{letters}' has been deleted", absent);
            }

            await CreateDeadLettersAsync(queues.Placed(QueuePlacement.In(first.Group)), stop).ConfigureAwait(false);
        }

        _hasSeenDeadLetters = true;
    }

    private Func<QueueOptions, QueueOptions> Change(IEnumerable<string> names) => actual => DeclaredOptions.Merge(actual, options, names);

    private bool Has(MessageQueue partition, IEnumerable<string> names) => Change(names)(partition.Options) == partition.Options;

    private async Task CreateDeadLettersAsync(QueueClient client, CancellationToken stop)
    {
        if (options.DeadLetters.Length > 0 && await client.CountPartitionsAsync(options.DeadLetters, stop).ConfigureAwait(false) == 0)
        {
            await client.OpenAsync(options.DeadLetters, cancellationToken: stop).ConfigureAwait(false);
        }
    }
}
