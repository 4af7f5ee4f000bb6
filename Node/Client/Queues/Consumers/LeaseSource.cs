using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Leases the messages of one queue for one consumer. Not safe for concurrent use.</summary>
internal sealed class LeaseSource(MessageQueue queue, ConsumeOptions options) : IDisposable
{
    /// <summary>The queue in the incarnation that has granted the last leases.</summary>
    public QueueBinding Binding { get; private set; } = null!;

    /// <summary>Extends the last leases.</summary>
    public LeaseRenewer Renewer { get; private set; } = null!;

    /// <summary>Leases that have not ended stay valid.</summary>
    public void Dispose() => Renewer?.Complete();

    /// <summary>Leases the messages that are ready now, if there are some, and reports those that are damaged.</summary>
    public async ValueTask FillAsync(Queue<Lease> waiting, CancellationToken cancellationToken)
    {
        var reply = await LeaseAsync(options.NextCount, options.Sharing, cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < reply.Messages.Count; i++)
        {
            waiting.Enqueue(new Lease(Binding, Renewer, reply.Messages[i]));
        }

        for (var i = 0; i < reply.Damaged.Count; i++)
        {
            ConsumerErrors.Report(options.OnDamaged ?? options.OnError, reply.Damaged[i]);
        }
    }

    /// <summary>Leases the messages that are ready now. The caller must give each to a <see cref="Lease"/>, which renews it.</summary>
    public async ValueTask<QueueReply> LeaseAsync(int count, LeaseSharing sharing, CancellationToken cancellationToken)
    {
        var visibility = QueueFailures.Milliseconds(options.Visibility, "a lease's visibility");
        while (true)
        {
            Use(await queue.BindAsync(cancellationToken).ConfigureAwait(false));
            try
            {
                var command = QueueCommand.Lease(Binding.Id, count, visibility) with { Sharing = sharing };
                var reply = await Binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
                QueueFailures.ThrowUnlessOk(reply.Status, queue.Name, queue.Options);
                return reply;
            }
            catch (WetwareException failure) when (IncarnationException.HasCaused(failure))
            {
                // Whatever it has leased is void.
            }
        }
    }

    private void Use(QueueBinding binding)
    {
        if (binding != Binding)
        {
            Renewer?.Complete();
            (Binding, Renewer) = (binding, new(binding.Commands, binding.Id, options.Visibility, TimeProvider.System, queue.Commands.Held));
        }
    }
}
