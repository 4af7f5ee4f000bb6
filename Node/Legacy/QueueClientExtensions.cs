using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Queues;

namespace Wetware.Legacy;

/// <summary>The methods that moved to <see cref="QueueClient.Commands"/>.</summary>
public static class QueueClientExtensions
{
    extension(QueueClient client)
    {
        /// <summary>
        /// Executes a command exactly once. An exceeded limit of a queue or an account is reported as <see cref="QueueStatus.Full"/>, or as
        /// <c>QueuesFull</c> if the command creates a queue.
        /// </summary>
        /// <exception cref="QueueUnavailableException">No quorum answered in time.</exception>
        public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellation = default)
        {
            try
            {
                var reply = await client.Commands.ExecuteAsync(command, cancellation).ConfigureAwait(false);
                return reply.Status switch
                {
                    QueueStatus.AccountFull when command.Kind == CommandKind.CreateQueue => reply with { Status = QueueStatus.QueuesFull },
                    QueueStatus.AccountFull
                    or QueueStatus.QueueMessagesFull
                    or QueueStatus.QueueBytesFull
                    or QueueStatus.QueueKeysFull
                    or QueueStatus.QueueSpanFull => reply with
                    {
                        Status = QueueStatus.Full,
                    },
                    _ => reply,
                };
            }
            catch (WetwareException failure)
                when (failure.Reason is FailureReason.Unavailable or FailureReason.TimedOut or FailureReason.OutcomeUnknown)
            {
                throw new QueueUnavailableException(failure.Message, failure);
            }
        }

        /// <summary>Use <see cref="QueueCommands.QueryAsync"/>.</summary>
        public Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellation = default) =>
            client.Commands.QueryAsync(query, cancellation);
    }
}
