using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Numbers and retries the commands and batches for the queues and keys of one placement group (a shard). Safe for concurrent use.</summary>
internal sealed class QueueProposer(ICommandTarget target, GroupId group)
    : CommandSender<QueueStatus>(target, group, QueueLimits.SessionWindow)
{
    protected override string Awaited => "a quorum to take the command";

    /// <summary>Sends a command that a batcher holds in a log entry of its own, and answers or fails it. Does not throw.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask AnswerAsync(PooledCommand command)
    {
        try
        {
            command.Answer(await SendAsync(command, command.Cancellation).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            command.Fail(failure);
        }
    }

    /// <summary>Sends a command outside any batch, and then returns the command object to its pool.</summary>
    public async Task<QueueReply> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        await SendAsync(command, cancellationToken).ConfigureAwait(false);
        var reply = command.CopyReply();
        command.Return();
        return reply;
    }

    protected override async Task<ulong> OpenSessionAsync(ulong secret) =>
        (await ExecuteAsync(PooledCommand.OpenSession(secret), CancellationToken.None).ConfigureAwait(false)).Session;

    protected override bool IsSessionUnknown(QueueStatus status) => status == QueueStatus.SessionUnknown;
}
