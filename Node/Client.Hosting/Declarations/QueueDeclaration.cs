using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>Gives a queue the options of this build while they hold; see <see cref="DeclarationRecord"/>. Not safe for concurrent use.</summary>
internal sealed partial class QueueDeclaration(string name, QueueOptions options, QueueClient queues, KeyClient keys, ILogger logger)
{
    /// <summary>How long the copies of a later build have to answer a claim. They look several times in it.</summary>
    private static readonly TimeSpan s_claimWinsAfter = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, string> _declared = DeclaredOptions.Of(options);
    private readonly string _key = DeclarationRecord.KeyOf(name);

    /// <summary>The revision of the record with the open claim, and when this copy first saw it.</summary>
    private (ulong Revision, long SeenAt)? _claim;

    /// <summary>The options that this copy has written, perhaps after a later build has written its own.</summary>
    private string[] _written = [];
    private bool _hasYielded;
    private bool _hasCreated;

    /// <summary>Creates the queue.</summary>
    /// <exception cref="WetwareException">Another copy has just created it with other options (a conflict), or the cluster has refused.</exception>
    public async Task CreateAsync(CancellationToken stop)
    {
        await CreateDeadLettersAsync(queues, stop).ConfigureAwait(false);
        await queues.OpenPartitionedAsync(name, partitions: 1, options, stop).ConfigureAwait(false);
        _hasCreated = true;
    }

    /// <summary>Makes the declaration, and carries it out if it holds.</summary>
    /// <returns>Whether it has changed the queue.</returns>
    /// <exception cref="WetwareException">The queue cannot have these options, or the cluster has refused or not answered.</exception>
    public async Task<bool> ReconcileAsync(PartitionedQueue queue, CancellationToken stop)
    {
        var first = queue.Partitions[0];
        if (first.Options.Dedupe != options.Dedupe)
        {
            throw new WetwareException(FailureReason.Invalid, "deduplication cannot be switched on or off; use a queue with another name");
        }

        // Time in which this copy could not reach the cluster may have been an outage for the others too.
        var claim = _claim;
        _claim = null;
        try
        {
            var entry = await keys.GetAsync(_key, stop).ConfigureAwait(false);
            return await ReconcileAsync(first, entry, claim, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure)
            when (failure.Reason == FailureReason.Denied && DeclaredOptions.Merge(first.Options, options, _declared.Keys) == first.Options)
        {
            // It needs no right to change what is as it wants it.
            return false;
        }
    }

    private async Task<bool> ReconcileAsync(
        MessageQueue first,
        KeyEntry? entry,
        (ulong Revision, long SeenAt)? claim,
        CancellationToken stop
    )
    {
        var revision = entry?.Revision ?? 0;
        var hasWon = claim?.Revision == revision && TimeProvider.System.GetElapsedTime(claim.Value.SeenAt) >= s_claimWinsAfter;
        var stored = DeclarationRecord.Read(entry);
        var record = stored.Declare(_declared, $"{first.Group}/{first.Id}", insists: hasWon || _hasCreated);
        record = _written.Length > 0 ? record.WithPending(_written) : record;
        var holds = record.IsCurrent(_declared);
        var changes = holds && record.Pending.Length > 0;
        if (changes)
        {
            // Options that cannot work must not replace those of the running build.
            await CreateDeadLettersAsync(queues.Placed(QueuePlacement.In(first.Group)), stop).ConfigureAwait(false);
            await QueueUpdate.PlanAsync(first.Binding.Commands, first.Name, Merge, stop).ConfigureAwait(false);
        }

        if (!ReferenceEquals(record, stored))
        {
            revision = await keys.PutAsync(_key, record.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
        }

        _hasCreated = false;
        _written = [];
        if (!holds)
        {
            _claim = claim?.Revision == revision ? claim : (revision, TimeProvider.System.GetTimestamp());
            if (!_hasYielded)
            {
                Yields(logger, name);
            }
        }

        _hasYielded = !holds;
        if (!changes)
        {
            return false;
        }

        _written = record.Pending;
        var found = await queues.FindPartitionedAsync(name, stop).ConfigureAwait(false);
        if (found.Partitions.Any(one => Merge(one.Options) != one.Options))
        {
            await queues.UpdateAsync(name, Merge, stop).ConfigureAwait(false);
            Updated(logger, name, string.Join(", ", record.Pending));
        }

        var done = record with { Pending = [] };
        await keys.PutAsync(_key, done.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
        _written = [];
        return true;

        QueueOptions Merge(QueueOptions actual) => DeclaredOptions.Merge(actual, options, record.Pending);
    }

    private async Task CreateDeadLettersAsync(QueueClient client, CancellationToken stop)
    {
        if (options.DeadLetters.Length > 0 && await client.CountPartitionsAsync(options.DeadLetters, stop).ConfigureAwait(false) == 0)
        {
            await client.OpenAsync(options.DeadLetters, cancellationToken: stop).ConfigureAwait(false);
        }
    }

    [LoggerMessage(3130, LogLevel.Information, "queue '{Queue}' has got the declared options: {Options}")]
    private static partial void Updated(ILogger logger, string queue, string options);

    [LoggerMessage(
        3131,
        LogLevel.Warning,
        "queue '{Queue}' keeps the options of a later build; those of this one hold again a minute after the last copy of that has stopped"
    )]
    private static partial void Yields(ILogger logger, string queue);
}
