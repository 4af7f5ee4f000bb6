using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The commands and queries of the replicated queues and keys, for applications that need more than
/// <see cref="MessageQueue"/>. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A command that is in progress when the cluster is restored fails. Applications that keep lease tokens or offsets must discard them when
/// <see cref="WetwareClient.Incarnation"/> changes.
/// </remarks>
internal sealed class QueueCommands : IQueueCommands
{
    private readonly ISessionSource _source;
    private PinnedCommands _current;

    internal QueueCommands(ISessionSource source)
    {
        _source = source;
        _current = new(new(source));
        Owners = new(this);
    }

    internal QueueOwners Owners { get; }

    /// <summary>The name of the .NET host's application, under which queues record its consumers; empty without a host.</summary>
    internal string Application { get; set; } = "";

    /// <summary>The commands for the current incarnation of the cluster. A restore or recovery starts a new incarnation.</summary>
    internal PinnedCommands Current
    {
        get
        {
            var known = Volatile.Read(ref _current);
            if (known.Session.HasEnded)
            {
                Interlocked.CompareExchange(ref _current, new(new(_source)), known);
                return Volatile.Read(ref _current);
            }

            return known;
        }
    }

    /// <inheritdoc cref="WetwareClientOptions.Held"/>
    internal HeldLeases? Held { get; set; }

    /// <summary>Executes a command exactly once, even if an answer is lost or the leader changes.</summary>
    /// <exception cref="WetwareException">
    /// The session does not include the queues, the command or a payload exceeds a limit, or no quorum answered within <c>OutageMax</c> (by
    /// default a minute). The exception's reason tells which.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The command may still take effect.</exception>
    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) =>
        Current.ExecuteAsync(command, cancellationToken);

    /// <summary>Answers a query: linearizably, unless its <c>IsStale</c> is set. One replica then answers from its own state.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or the node was lost or has no quorum.</exception>
    public Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken = default) =>
        query is { Queue.Value: 0 }
            ? RetryAsync(commands => commands.QueryAsync(query, cancellationToken))
            : Current.QueryAsync(query, cancellationToken);

    /// <summary>
    /// Runs idempotent work that refers to queues only by name. If the cluster is restored or recovered meanwhile, the work starts again.
    /// </summary>
    internal async Task<T> RetryAsync<T>(Func<PinnedCommands, Task<T>> work)
    {
        while (true)
        {
            var commands = Current;
            try
            {
                return await work(commands).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (commands.Session.HasEnded && IncarnationException.HasCaused(failure))
            {
                // The cluster was restored or recovered. Queue names stay valid, so run the work again.
            }
        }
    }
}
