using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Delivers queries to the node to which a session is connected at that moment: by RPC, or directly if the node is in this process. Safe
/// for concurrent use.
/// </summary>
internal sealed class QueueCalls(PinnedSession source)
{
    /// <summary>
    /// Answers an encoded query. The query moves to another node if its node is lost, or knows no leader while another node does. Without a
    /// quorum, the query is retried if the session's owner <see cref="SessionOwner.RetriesQueries"/>.
    /// </summary>
    /// <returns>
    /// The answer, which can lie in <paramref name="answer"/>. After an exception, the node may still be using that buffer.
    /// </returns>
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
                // A node in this process does not cancel a query, which may be waiting for a quorum. So the caller's token ends the wait
                // here.
                return await asking.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (RpcFailures.Mark(failure) || cancellationToken.IsCancellationRequested)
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

    /// <summary>The service behind a capability, if its node is in this process.</summary>
    public static ILocalQueues? LocalOf(QueueService.Client queue) =>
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
