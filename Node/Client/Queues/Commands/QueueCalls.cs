using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Client;

/// <summary>
/// Takes commands and queries to the current node of a session: with a call, or directly if the node is in this process. Safe for
/// concurrent use.
/// </summary>
internal sealed class QueueCalls(PinnedSession source) : ICommandTarget
{
    public bool IsRecovering => source.Owner is { IsRecovering: true };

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
        try
        {
            var queue = services.Queue;
            if (LocalOf(queue) is { } local)
            {
                return await local.ProposeAsync(group, command, reply, cancellationToken).ConfigureAwait(false);
            }

            using var answer = queue.Propose(command.Span, group.Value, cancellationToken);
            return OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome, reply);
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
            // An older node cannot tell a newer command from an invalid one.
            throw RpcException.From(
                new WetwareException(
                    refusal.Reason,
                    $"{refusal.Message} (the node runs Wetware {release}, and this client {Protocol.Release.Current})",
                    refusal
                )
            );
        }
    }

    /// <summary>
    /// Answers an encoded query. If its node is lost, or has no leader while another node has one, the next one answers. Without a quorum,
    /// it is retried if the session's owner <see cref="SessionOwner.RetriesQueries"/>.
    /// </summary>
    /// <returns>The answer, which can lie in <paramref name="answer"/>. After an exception, the node may still use it.</returns>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<ReadOnlyMemory<byte>> QueryAsync(
        GroupId group,
        bool isStale,
        ReadOnlyMemory<byte> query,
        PooledBuffer answer,
        CancellationToken cancellationToken
    )
    {
        WetwareException? last = null;
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            cancellationToken.ThrowIfCancellationRequested();
            var services = source.Current;
            try
            {
                var queue = services.Queue;
                var asking = LocalOf(queue)?.QueryAsync(group, isStale, query, answer, cancellationToken)
                    ?? CallAsync(queue, group, isStale, query, answer, cancellationToken);
                // A node in this process ends a query only with its answer, which can wait for a quorum. The caller need not.
                return await asking.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException(failure.Message, failure, cancellationToken);
            }
            catch (OperationCanceledException) when (last is not null)
            {
                throw new OperationCanceledException(last.Message, last, cancellationToken);
            }
            catch (OperationCanceledException) when (group.Value > 1)
            {
                var silence = new WetwareException(FailureReason.Unavailable, $"no answer from group {group}; see 'ww group ls'");
                throw new OperationCanceledException(silence.Message, silence, cancellationToken);
            }
            catch (WetwareException failure)
            {
                last = failure;
                var hasOtherNode =
                    failure is RpcException remote && await source.RecoverAsync(services, remote, cancellationToken).ConfigureAwait(false);
                if (!hasOtherNode && !await source.RetryQueryAsync(failure, since, cancellationToken).ConfigureAwait(false))
                {
                    throw;
                }
            }
        }
    }

    private static ILocalQueues? LocalOf(QueueService.Client queue) =>
        queue.Capability.TryGetServer<IServerWrapper>(out var wrapper) ? wrapper.Inner as ILocalQueues : null;

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private static async ValueTask<ReadOnlyMemory<byte>> CallAsync(
        QueueService.Client queue,
        GroupId group,
        bool isStale,
        ReadOnlyMemory<byte> query,
        PooledBuffer reply,
        CancellationToken cancellationToken
    )
    {
        using var answer = queue.Query(query.Span, group.Value, isStale, cancellationToken);
        return reply.Set((await answer.ConfigureAwait(false)).Reply.Span);
    }
}
