using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Client;

/// <summary>
/// The commands and queries of the queue machine, for programs that need more than <see cref="MessageQueue"/>. Safe for concurrent use.
/// </summary>
public sealed class QueueCommands : IQueueCommands
{
    private readonly ISessionSource _source;
    private readonly CommandSender _session;

    internal QueueCommands(ISessionSource source)
    {
        _source = source;
        _session = new CommandSender(ProposeAsync, TimeProvider.System) { OutageMax = source.OutageMax };
    }

    /// <summary>Executes a command exactly once, even if an answer is lost or the leader changes.</summary>
    /// <exception cref="WetwareException">
    /// The session does not include the queues, the command or a payload exceeds a limit, or no quorum answered for a minute. The reason
    /// tells which.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The command may still take effect.</exception>
    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return command.Kind == CommandKind.Lease
            ? LeaseAsync(command, cancellationToken)
            : _session.ExecuteAsync(command, cancellationToken);
    }

    /// <summary>Answers a query linearizably.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or the node was lost or has no quorum.</exception>
    public Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return RpcFailures.TranslateAsync(() => QueryAsync(bytes.WrittenMemory, cancellationToken), cancellationToken);
    }

    /// <summary>Waits until a queue may have a message to lease, or until the time is over. Writes nothing to the log.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    internal Task<bool> AwaitReadyAsync(QueueId queue, TimeSpan time, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            () =>
                _source.AskAsync(
                    async services =>
                    {
                        using var answer = services.Queue.AwaitReady(queue.Value, (uint)time.TotalMilliseconds, cancellationToken);
                        return (await answer.ConfigureAwait(false)).Ready;
                    },
                    cancellationToken
                ),
            cancellationToken
        );

    /// <summary>Waits until a queue has had a message at an offset, or until the time is over. Writes nothing to the log.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    internal Task<bool> AwaitOffsetAsync(QueueId queue, ulong offset, TimeSpan time, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            () =>
                _source.AskAsync(
                    async services =>
                    {
                        var milliseconds = (uint)time.TotalMilliseconds;
                        using var answer = services.Queue.AwaitOffset(queue.Value, offset, milliseconds, cancellationToken);
                        return (await answer.ConfigureAwait(false)).Reached;
                    },
                    cancellationToken
                ),
            cancellationToken
        );

    /// <summary>Answers a query for changes of keys, once there are some or the time is over.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    internal Task<QueueAnswer> AwaitChangesAsync(QueueQuery query, TimeSpan time, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return RpcFailures.TranslateAsync(
            () =>
                _source.AskAsync(
                    async services =>
                    {
                        var milliseconds = (uint)time.TotalMilliseconds;
                        using var answer = services.Queue.AwaitChanges(bytes.WrittenSpan, milliseconds, cancellationToken);
                        return QueueCodec.DecodeAnswer((await answer.ConfigureAwait(false)).Reply.ToArray());
                    },
                    cancellationToken
                ),
            cancellationToken
        );
    }

    /// <summary>Leases messages, and reads those that are too large for the reply.</summary>
    private async ValueTask<QueueReply> LeaseAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        var reply = await _session.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        if (!reply.Messages.Any(static message => message.IsLeftOut))
        {
            return reply;
        }

        var messages = new List<LeasedMessage>();
        foreach (var message in reply.Messages)
        {
            if (!message.IsLeftOut)
            {
                messages.Add(message);
                continue;
            }

            // If the message was removed in the meantime, its lease is lost.
            var answer = await QueryAsync(QueueQuery.Scan(command.Queue, message.Token.Offset, 1), cancellationToken).ConfigureAwait(false);
            if (answer.Entries is [var found] && found.Offset == message.Token.Offset)
            {
                messages.Add(message with { Payload = found.Payload, Headers = found.Headers, IsLeftOut = false });
            }
        }

        return reply with
        {
            Messages = messages,
        };
    }

    private Task<QueueAnswer> QueryAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken) =>
        _source.AskAsync(
            async services =>
            {
                using var answer = services.Queue.Query(query.Span, cancellationToken);
                return QueueCodec.DecodeAnswer((await answer.ConfigureAwait(false)).Reply.ToArray());
            },
            cancellationToken
        );

    private Task<Outcome> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(() => TryProposeAsync(command, cancellationToken), cancellationToken);

    /// <summary>
    /// Sends a command once. If its node is lost, the outcome is unknown, and the caller sends the command again to the next node.
    /// </summary>
    private async Task<Outcome> TryProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        var services = _source.Current;
        try
        {
            using var answer = services.Queue.Propose(command.Span, cancellationToken);
            return OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome);
        }
        catch (RpcException lost) when (lost.Type == RpcErrorType.Disconnected)
        {
            try
            {
                return await _source.RenewAsync(services, cancellationToken).ConfigureAwait(false)
                    ? Outcome.Unknown(lost.Message)
                    : throw new WetwareException(FailureReason.OutcomeUnknown, lost.Message, lost);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
            {
                // There is no other node, but the lost one may have carried out the command.
                throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
            }
        }
    }
}
