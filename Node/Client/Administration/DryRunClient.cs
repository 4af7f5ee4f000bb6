using Wetware.Core;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Says what a change would do, and changes nothing. Each method needs the rights of its change, and throws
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
    /// <param name="statement">A revocation or a succession, signed by the authority. The node does not store it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Assessment> RevokeAsync(ReadOnlyMemory<byte> statement, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.SetStatement(statement.Span), cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.RemoveAsync"/>: the quorums, programs, private folders and blobs that need the member.</summary>
    public Task<Assessment> RemoveMemberAsync(NodeId member, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.Removal = member.Value, cancellationToken);

    /// <summary>Assesses <see cref="MemberClient.DrainAsync"/>: what would move, and what cannot.</summary>
    public Task<Assessment> DrainMemberAsync(NodeId member, CancellationToken cancellationToken = default) =>
        AskAsync(change => change.Drain = member.Value, cancellationToken);

    /// <summary>Assesses the purge or deletion of a queue with all its partitions.</summary>
    public async Task<Assessment> PurgeQueueAsync(string name, CancellationToken cancellationToken = default)
    {
        var queue = await new QueueClient(_source).FindRemainsAsync(name, cancellationToken).ConfigureAwait(false);
        var counts = await Task.WhenAll(queue.Partitions.Select(part => part.StatsAsync(cancellationToken))).ConfigureAwait(false);
        return OfPurge(queue.Name, counts);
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

    /// <summary>Assesses <see cref="GroupClient.RecoverAsync"/>: the member that would continue the group, and the queues concerned.</summary>
    public Task<Assessment> RecoverGroupAsync(GroupId group, CancellationToken cancellationToken = default) =>
        ContinueGroupAsync(group, drops: false, cancellationToken);

    /// <summary>Assesses <see cref="GroupClient.DropAsync"/>: the queues that would be lost.</summary>
    public Task<Assessment> DropGroupAsync(GroupId group, CancellationToken cancellationToken = default) =>
        ContinueGroupAsync(group, drops: true, cancellationToken);

    /// <summary>The purge of a queue whose partitions have these counts.</summary>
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
