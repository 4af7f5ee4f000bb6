using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Leases the messages of one queue for one consumer. Not safe for concurrent use.</summary>
internal sealed class LeaseSource(MessageQueue queue, ConsumeOptions options) : IDisposable
{
    private readonly LeasedBatch _batch = new();

    // Commands are immutable, so each is created once and cached. They are for the queue whose id is in _commandsFor.
    private readonly Dictionary<(int Count, LeaseSharing Sharing), QueueCommand> _commands = [];
    private QueueId _commandsFor;

    /// <summary>
    /// The queue binding that granted the most recent leases. It is valid for one incarnation of the cluster; a restore or recovery starts
    /// a new one.
    /// </summary>
    public QueueBinding Binding { get; private set; } = null!;

    /// <summary>Extends the leases that were granted through <c>Binding</c>.</summary>
    public LeaseRenewer Renewer { get; private set; } = null!;

    /// <summary>What <see cref="FillAsync"/> has leased.</summary>
    public PrefetchedLeases Waiting { get; } = new(options.Visibility);

    /// <summary>Stops leasing. Leases that are still held stay valid, and continue to be renewed.</summary>
    public void Dispose()
    {
        Waiting.Dispose();
        Renewer?.Complete();
    }

    /// <summary>
    /// Called when the consumer's loop ends. Releases the prefetched leases, and leaves those that were already yielded to the application.
    /// </summary>
    public async Task EndLoopAsync()
    {
        await Waiting.ReleaseAsync().ConfigureAwait(false);
        if (Renewer?.Leave() == true)
        {
            // Make the caller resume in a new stack frame. A stale local variable in its old frame could keep a forgotten lease from being
            // garbage-collected.
            await Task.Delay(1).ConfigureAwait(false);
        }
    }

    /// <summary>Leases the messages that are ready now, if there are some, and reports those that are damaged.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask FillAsync(CancellationToken cancellationToken)
    {
        var reply = await LeaseAsync(options.NextCount, options.Sharing, cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < reply.Messages.Count; i++)
        {
            var message = reply.Messages[i];
            Waiting.Add(
                new Lease(Binding, Renewer, message with { Payload = message.Payload.ToArray(), Headers = message.Headers.ToArray() })
            );
        }

        for (var i = 0; i < reply.Damaged.Count; i++)
        {
            ConsumerErrors.Report(options.OnDamaged ?? options.OnError, Binding.Commands.Session.Owner, reply.Damaged[i]);
        }
    }

    /// <summary>Leases the messages that are ready now. The caller must give each to a <see cref="Lease"/>, which renews it.</summary>
    /// <returns>Valid until the next call, like the bytes of its messages.</returns>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<LeasedBatch> LeaseAsync(int count, LeaseSharing sharing, CancellationToken cancellationToken)
    {
        while (true)
        {
            Use(await queue.BindAsync(cancellationToken).ConfigureAwait(false));
            try
            {
                _batch.Clear();
                var lease = CommandFor(count, sharing);
                var command = PooledCommand.Of(lease);
                var status = await Binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
                QueueFailures.ThrowUnlessOk(status, queue.Name, queue.Options);
                if (!_batch.Read(command))
                {
                    _batch.Replace(
                        await Binding.Commands.FetchLeftOutAsync(lease, command.CopyReply(), cancellationToken).ConfigureAwait(false)
                    );
                }

                return _batch;
            }
            catch (WetwareException failure) when (IncarnationException.HasCaused(failure))
            {
                // The cluster was restored or recovered, so whatever the command has leased is void. Try again.
            }
        }
    }

    private QueueCommand CommandFor(int count, LeaseSharing sharing)
    {
        if (Binding.Id is var id && id != _commandsFor)
        {
            _commands.Clear();
            _commandsFor = id;
        }

        if (!_commands.TryGetValue((count, sharing), out var command))
        {
            var visibility = QueueFailures.Milliseconds(options.Visibility, "a lease's visibility");
            _commands[(count, sharing)] = command = QueueCommand.Lease(id, count, visibility) with { Sharing = sharing };
        }

        return command;
    }

    private void Use(QueueBinding binding)
    {
        if (binding != Binding)
        {
            Renewer?.Complete();
            (Binding, Renewer) = (
                binding,
                new(binding.Commands, binding.Id, options.Visibility, TimeProvider.System, queue.Commands.Held)
                {
                    Closed = binding.Commands.Session.Owner?.Ended ?? default,
                }
            );
        }
    }
}
