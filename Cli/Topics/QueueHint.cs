using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Topics;

/// <summary>Warns if a command for topics gets the name of a queue. It refuses nothing, because both may have the same name.</summary>
internal static class QueueHint
{
    /// <summary>How long the look-up may take. It needs a quorum, and topics must work without one.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    public static async Task WarnAsync(WetwareSession session, string name, string verb, CancellationToken cancellationToken)
    {
        if (session.Granted.Contains(ServiceNames.Queues) && await IsQueueAsync(session, name, cancellationToken).ConfigureAwait(false))
        {
            var warning = $"ww: this command uses the topic '{name}', not the queue of that name; for the queue, use 'ww queue {verb}'";
            await Console.Error.WriteLineAsync(warning, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task<bool> IsQueueAsync(WetwareSession session, string name, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        try
        {
            await session.Queues.FindPartitionedAsync(name, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ArgumentException)
        {
            // There is no such queue, or this client cannot find out.
            return false;
        }
    }
}
