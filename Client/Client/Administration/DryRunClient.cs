using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Says what a change would do, and changes nothing. A method that reports keys, messages or other stored items needs the right to
/// read them, and any other method needs the rights of its change. Each throws
/// <see cref="WetwareException"/> if the change is invalid. Safe for concurrent use.
/// </summary>
public sealed class DryRunClient
{
    private readonly ISessionSource _source;

    internal DryRunClient(ISessionSource source) => _source = source;

    /// <summary>Assesses <see cref="MemberClient.SetPolicyAsync"/>: who gains or loses which right, and which programs restart.</summary>
    public Task<Assessment> SetPolicyAsync(string text, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.SetPolicy(text), cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.RevokeAsync"/>: what still depends on a key that is revoked or replaced.</summary>
    /// <param name="statement">
    /// A statement signed by the certificate authority: a revocation, or a succession, which replaces the authority's key. The node does
    /// not store it.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Assessment> RevokeAsync(ReadOnlyMemory<byte> statement, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.SetStatement(statement.Span), cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.RemoveAsync"/>: the quorums, programs, private folders and blobs that need the member.</summary>
    public Task<Assessment> RemoveMemberAsync(NodeId member, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.Removal = member.Value, cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.DrainAsync"/>: what would move, and what cannot.</summary>
    public Task<Assessment> DrainMemberAsync(NodeId member, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.Drain = member.Value, cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.ReplaceAsync"/>: who takes the vote, and what stays on a voter that is down.</summary>
    public Task<Assessment> ReplaceMemberAsync(NodeId member, NodeId with = default, CancellationToken cancellationToken = default) =>
        AskAsync(
            change =>
            {
                change.Replacement = member.Value;
                change.With = with.Value;
            },
            cancellationToken
        );

    /// <summary>Assesses <see cref="KeyClient.DeleteAsync"/>. It needs the right to read the key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="group">The placement group (shard) that has the key; by default group 1.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<Assessment> DeleteKeyAsync(string key, GroupId group = default, CancellationToken cancellationToken = default) =>
        await new KeyClient(new QueueClient(_source).Commands, group).ShowingOverdue.GetAsync(key, cancellationToken).ConfigureAwait(false)
            is { } found
            ? new([Loss($"key {key}", $"key '{key}' is deleted, with {found.Value.Length} bytes of revision {found.Revision}")])
            : new([]);

    /// <summary>Assesses <see cref="MessageQueue.RemoveAsync"/> for each offset. It needs the right to read the messages.</summary>
    public async Task<Assessment> RemoveMessagesAsync(
        string queue,
        IEnumerable<ulong> offsets,
        CancellationToken cancellationToken = default
    )
    {
        var found = await new QueueClient(_source).FindAsync(queue, cancellationToken).ConfigureAwait(false);
        return await OfMessagesAsync(found, offsets, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Assesses <see cref="BlobClient.RemoveAsync"/>: whether the blob is deleted, or stays pinned for another account.</summary>
    public Task<Assessment> RemoveBlobAsync(Cid blob, CancellationToken cancellationToken = default) =>
        _source.CallAsync(
            async services =>
            {
                using var answer = services.Blobs.CheckRemove(blob.Span, cancellationToken);
                var results = await answer.ConfigureAwait(false);
                var subject = $"blob {blob}";
                return new Assessment(
                    !results.HasPin ? []
                    : results.StaysPinned
                        ? [new(EffectKind.Dependent, ConditionSeverity.Info, subject, $"{subject} stays pinned for another account")]
                    : [Loss(subject, $"{subject} is deleted from all nodes, with {results.Pin.Size} bytes")]
                );
            },
            cancellationToken
        );

    /// <summary>Assesses <see cref="CrawlClient.DeleteAsync"/>: the results and the waiting URLs that it deletes.</summary>
    public async Task<Assessment> DeleteCrawlAsync(ulong id, CancellationToken cancellationToken = default)
    {
        var crawl = await new CrawlClient(_source).StatusAsync(id, cancellationToken).ConfigureAwait(false);
        var ends = crawl.HasEnded ? "" : $"ends with {crawl.Waiting} waiting URLs, and ";
        return new([Loss($"crawl {id}", $"crawl {id} {ends}is deleted with {crawl.Results} results")]);
    }

    /// <summary>
    /// Assesses <see cref="MachineClient.RemoveAsync"/>. Removing only the former name of a renamed machine reports no effects.
    /// </summary>
    public async Task<Assessment> RemoveMachineAsync(string name, CancellationToken cancellationToken = default) =>
        OfMachine(
            name,
            exists: (await new MachineClient(_source).ListAsync(cancellationToken).ConfigureAwait(false)).Any(one => one.Name == name)
        );

    /// <summary>Assesses the purge of a queue with all its partitions.</summary>
    public async Task<Assessment> PurgeQueueAsync(string name, CancellationToken cancellationToken = default)
    {
        var queue = await new QueueClient(_source).FindRemainsAsync(name, cancellationToken).ConfigureAwait(false);
        var counts = await Task.WhenAll(queue.Partitions.Select(part => part.StatsAsync(cancellationToken))).ConfigureAwait(false);
        return OfPurge(queue.Name, counts);
    }

    /// <summary>Assesses the deletion of a queue: its messages, its subscriptions, and the recurring publishes that need it.</summary>
    public async Task<Assessment> DeleteQueueAsync(string name, CancellationToken cancellationToken = default)
    {
        var purge = await PurgeQueueAsync(name, cancellationToken).ConfigureAwait(false);
        var queue = await new QueueClient(_source).FindRemainsAsync(name, cancellationToken).ConfigureAwait(false);
        var subscriptions = await OfSubscriptionsAsync(queue, cancellationToken).ConfigureAwait(false);
        var all = await ListRecurringAsync(cancellationToken).ConfigureAwait(false);
        var waiting =
            from status in all
            where status.Definition.Queue == name
            let recurring = status.Definition.Name
            select new Effect(
                EffectKind.Dependent,
                ConditionSeverity.Warning,
                $"recurring {recurring}",
                $"recurring publish '{recurring}' loses its queue"
            )
            {
                Remedy = $"'ww recurring rm {recurring}' ends it",
            };
        return new([.. purge.Effects, .. subscriptions, .. waiting]);
    }

    /// <summary>Assesses <see cref="ProgramClient.RemoveAsync"/>: the private folders that it deletes.</summary>
    public Task<Assessment> RemoveProgramAsync(string name, CancellationToken cancellationToken = default) =>
        _source.CallAsync(
            async services =>
            {
                var subject = $"program {name}";
                List<Effect> effects = [new(EffectKind.ProgramStopped, ConditionSeverity.Info, subject, $"program '{name}' ends")];
                using var answer = services.Programs.Folders(name, cancellationToken);
                foreach (var folder in (await answer.ConfigureAwait(false)).Folders)
                {
                    if (folder.HasFiles || folder.IsUnchecked)
                    {
                        var node = NodeName.Of(ProgramCodec.ReadPeer(folder.Node.Span));
                        var state = folder.HasFiles
                            ? "has files, which would be lost"
                            : "is deleted, and the node cannot say what it holds";
                        var message = $"the private folder of program '{name}' on node {node} {state}";
                        effects.Add(new(EffectKind.DataLost, ConditionSeverity.Critical, subject, message));
                    }
                }

                return new Assessment(effects);
            },
            cancellationToken
        );

    /// <summary>
    /// Assesses <see cref="GroupClient.RecoverAsync"/>: the member from whose replica the group would continue, and the queues that may
    /// lose their latest writes.
    /// </summary>
    public Task<Assessment> RecoverGroupAsync(GroupId group, CancellationToken cancellationToken = default) =>
        ContinueGroupAsync(group, drops: false, cancellationToken);

    /// <summary>Assesses <see cref="GroupClient.DropAsync"/>: the queues that would be lost.</summary>
    public Task<Assessment> DropGroupAsync(GroupId group, CancellationToken cancellationToken = default) =>
        ContinueGroupAsync(group, drops: true, cancellationToken);

    /// <summary>Assesses the purge of a queue whose partitions have these message counts.</summary>
    internal static Assessment OfPurge(string name, IReadOnlyList<QueueStats> counts)
    {
        var messages = counts.Sum(static one => (long)(one.Open + one.Dead));
        var leased = counts.Sum(static one => (long)one.Leased);
        var subject = $"queue {name}";
        List<Effect> effects = [];
        if (messages > 0)
        {
            effects.Add(
                new(
                    EffectKind.DataLost,
                    ConditionSeverity.Critical,
                    subject,
                    $"queue '{name}' has {messages} messages, which would be lost"
                )
            );
        }

        if (leased > 0)
        {
            effects.Add(new(EffectKind.DataLost, ConditionSeverity.Warning, subject, $"consumers lose their leases on {leased} of them"));
        }

        return new(effects);
    }

    internal static async Task<Assessment> OfMessagesAsync(MessageQueue queue, IEnumerable<ulong> offsets, CancellationToken stop)
    {
        List<Effect> effects = [];
        foreach (var offset in offsets.Distinct().Order())
        {
            effects.AddRange(await OfMessageAsync(queue, offset, stop).ConfigureAwait(false));
        }

        return new(effects);
    }

    internal static Assessment OfMachine(string name, bool exists) =>
        new(
            exists
                ?
                [
                    new(
                        EffectKind.DataLost,
                        ConditionSeverity.Critical,
                        $"machine {name}",
                        $"this deletes the state of machine '{name}' for good"
                    ),
                ]
                : []
        );

    /// <summary>Reports the loss of an item that the caller asked to delete. That loss is intended, so its severity is only Info.</summary>
    /// <summary>The effects of deleting a queue on its subscribers.</summary>
    internal static async Task<Effect[]> OfSubscriptionsAsync(PartitionedQueue queue, CancellationToken stop) =>
        [
            .. from name in (await Subscriptions.CountLeftAsync(queue.Partitions, stop).ConfigureAwait(false)).Keys
            select new Effect(
                EffectKind.Dependent,
                ConditionSeverity.Critical,
                $"queue {name}",
                $"subscriber '{name}' would miss the messages of a new queue '{queue.Name}', until it has subscribed again"
            ),
        ];

    private static Effect Loss(string subject, string message) => new(EffectKind.DataLost, ConditionSeverity.Info, subject, message);

    private static async Task<Effect[]> OfMessageAsync(MessageQueue queue, ulong offset, CancellationToken stop)
    {
        var subject = $"queue {queue.Name}";
        var which = $"message {offset} of queue '{queue.Name}'";
        try
        {
            return await queue.PeekAtAsync(offset, stop).ConfigureAwait(false) switch
            {
                null => [],
                { State: MessageState.Leased } =>
                [
                    Loss(subject, $"{which} is lost, and a consumer loses its lease") with
                    {
                        Severity = ConditionSeverity.Warning,
                    },
                ],
                { } one => [Loss(subject, $"{which} is lost: {one.State.ToString().ToLowerInvariant()}, {one.Payload.Length} bytes")],
            };
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Storage)
        {
            return [new(EffectKind.Unchecked, ConditionSeverity.Info, subject, $"{which} cannot be read: {failure.Message}")];
        }
    }

    private async Task<IReadOnlyList<RecurringStatus>> ListRecurringAsync(CancellationToken stop)
    {
        try
        {
            return await new WetwareSession(_source).Recurring.ListAsync(stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unsupported)
        {
            // The node's release does not support recurring publishes.
            return [];
        }
    }

    private async Task<Assessment> ContinueGroupAsync(GroupId id, bool drops, CancellationToken stop)
    {
        var founder = await new GroupClient(_source).ContinueAsync(id, drops, isDry: true, _source.OutageMax, stop).ConfigureAwait(false);
        var listing = await new QueueClient(_source).ListAvailableAsync(stop).ConfigureAwait(false);
        var loss = drops ? "ALL ITS QUEUES, KEYS AND MACHINE STATE WOULD BE LOST" : "writes that this member never received would be lost";
        var queues =
            from queue in listing.Missing
            where queue.Group == id
            let message = $"queue '{queue.Name}' {(drops ? "is lost" : "may lose its latest messages and acks")}"
            select new Effect(EffectKind.DataLost, ConditionSeverity.Warning, $"queue {queue.Name}", message);
        return new([
            new(EffectKind.DataLost, ConditionSeverity.Critical, $"group {id}", $"member {founder} would continue group {id}, and {loss}")
            {
                Remedy = "if its other members can come back, start them instead; otherwise make sure that they are stopped",
            },
            .. queues,
        ]);
    }

    private Task<Assessment> AskAsync(Action<AdminChange.Builder> write, CancellationToken stop) =>
        _source.CallAsync(
            async services =>
            {
                var request = services.Members.AssessRequest();
                write(request.Params.InitChange());
                using var answer = request.Send(stop);
                return EffectCodec.Read((await answer.ConfigureAwait(false)).Effects);
            },
            stop
        );
}
