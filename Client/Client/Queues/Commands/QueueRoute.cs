using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Client;

/// <summary>
/// Delivers the commands of one placement group (a shard) to its leader. They go to the session's node: by RPC, or directly if that node is
/// in this process. While that node forwards many commands, they use a direct connection to the leader instead. After any failure on that
/// connection, they go to the session's node again. Safe for concurrent use.
/// </summary>
internal sealed class QueueRoute(PinnedSession source) : ICommandTarget
{
    /// <summary>
    /// How long a command waits for an answer over a direct connection to the leader. Then it is sent through the node of the session,
    /// which notices a frozen leader sooner than a client. If the leader was only slow, the cluster recognizes the duplicate by the
    /// command's number.
    /// </summary>
    private static readonly TimeSpan s_leaderPatience = TimeSpan.FromSeconds(0.5);

    private readonly LeaderChoice _choice = new();
    private volatile int _level;
    private volatile bool _hasAlarm;

    public bool IsRecovering => source.Owner is { IsRecovering: true };

    public bool IsRerouting => _choice.IsChanging;

    public int LevelOf(GroupId group) => _level;

    public bool HasAlarm(GroupId group) => _hasAlarm;

    /// <summary>
    /// Sends a command once. If its node is lost, the outcome is unknown, and the caller sends the command again to the next node.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        CancellationToken cancellationToken
    )
    {
        var services = source.Current;
        var wasLost = services.IsLost;
        var queue = services.Queue;
        var leader = _choice.Begin(services.Leaders);
        Deadline? patience = leader is null ? null : new Deadline(s_leaderPatience, cancellationToken);
        try
        {
            if (QueueCalls.LocalOf(queue) is { } local)
            {
                _level = local.LevelOf(group);
                _hasAlarm = local.HasAlarm(group);
                return await local.ProposeAsync(group, command, reply, cancellationToken).ConfigureAwait(false);
            }

            using var answer = (leader?.Queue ?? queue).Propose(command.Span, group.Value, patience?.Token ?? cancellationToken);
            var results = await answer.ConfigureAwait(false);
            var outcome = OutcomeCodec.Read(results.Outcome, reply);
            _level = results.Level;
            _hasAlarm = results.Alarm;
            _choice.Learn(services, leader, results.Leader.Span);
            if (outcome.Kind != OutcomeKind.Committed)
            {
                leader?.Fail();
            }

            return outcome;
        }
        catch (Exception failure)
            when (leader is not null && !cancellationToken.IsCancellationRequested && (patience is { IsOver: true } || IsOfLink(failure)))
        {
            leader.Fail();
            var isRefused = failure is RpcException { Type: not RpcErrorType.Disconnected, Reason: FailureReason.Denied };
            return isRefused ? Outcome.Dropped(failure.Message) : Outcome.Unknown($"the leader did not answer: {failure.Message}");
        }
        catch (RpcException lost) when (lost.Type == RpcErrorType.Disconnected)
        {
            return await LostCommand.OutcomeAsync(source, services, wasLost, lost, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException refusal)
            when (refusal is { Reason: FailureReason.Invalid, Limit: null }
                && IdempotentCalls.ReleaseOf(services) is var release
                && release.LevelMax < ClusterLevel.Max
            )
        {
            // An older node reports a command that it does not know as invalid. So the error names the releases of both the client and the
            // node.
            throw RpcException.From(
                new WetwareException(
                    refusal.Reason,
                    $"{refusal.Message} (the node runs Wetware {release}, and this client {Protocol.Release.Current})",
                    refusal
                )
            );
        }
        finally
        {
            patience?.Dispose();
            _choice.End();
        }

        // Whether the direct connection is at fault, so that the node of the session should be tried. That includes a denial, because each
        // node can have its own policy.
        static bool IsOfLink(Exception failure) =>
            failure is RpcException { Type: RpcErrorType.Disconnected } or RpcException { Reason: FailureReason.Denied };
    }
}
