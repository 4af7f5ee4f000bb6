using System.Runtime.CompilerServices;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Leases the messages of one queue for one consumer. Not safe for concurrent use.</summary>
internal sealed class LeaseSource(MessageQueue queue, TimeSpan visibility) : IDisposable
{
    private readonly LeasedBatch _batch = new();

    // Commands are immutable, so each is created once and cached. They are for the queue whose id is in _commandsFor.
    private readonly Dictionary<LeaseRequest, QueueCommand> _commands = [];
    private QueueId _commandsFor;

    /// <summary>
    /// The queue binding that granted the most recent leases. It is valid for one incarnation of the cluster; a restore or recovery starts
    /// a new one.
    /// </summary>
    public QueueBinding Binding { get; private set; } = null!;

    /// <summary>Extends the leases that were granted through <c>Binding</c>.</summary>
    public LeaseRenewer Renewer { get; private set; } = null!;

    /// <summary>Stops leasing. Leases that are still held stay valid, and continue to be renewed.</summary>
    public void Dispose() => Renewer?.Complete();

    /// <summary>Makes the lease for a message of the last reply, with a copy of its bytes.</summary>
    public Lease Keep(in LeasedMessage message) =>
        new(Binding, Renewer, message with { Payload = message.Payload.ToArray(), Headers = message.Headers.ToArray() });

    /// <summary>Leases messages that start at once.</summary>
    /// <inheritdoc cref="LeaseAsync(LeaseRequest, bool, CancellationToken)" path="/returns"/>
    public ValueTask<LeasedBatch> LeaseAsync(int count, LeaseSharing sharing, bool rides, CancellationToken cancellationToken) =>
        LeaseAsync(new(Partition: 0, Channel: 0, count, sharing), rides, cancellationToken);

    /// <summary>Leases the messages that are ready now. The caller must give each to a <see cref="Lease"/>, which renews it.</summary>
    /// <returns>Valid until the next call, like the bytes of its messages.</returns>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<LeasedBatch> LeaseAsync(LeaseRequest request, bool rides, CancellationToken cancellationToken)
    {
        // Only the renewer knows whether a loop still holds leases from earlier replies.
        if (request.Sharing == LeaseSharing.Window && Renewer?.HasLeases == true)
        {
            request = request with { Sharing = LeaseSharing.Idle };
        }

        while (true)
        {
            Use(await queue.BindAsync(cancellationToken).ConfigureAwait(false));
            try
            {
                _batch.Clear();
                var started = TimeProvider.System.GetTimestamp();
                var lease = CommandFor(request);
                var command = PooledCommand.Of(lease);
                command.Rides = rides;
                var status = await Binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
                if (status == QueueStatus.QueueInUse)
                {
                    throw QueueUsers.Taken(queue.Name);
                }

                QueueFailures.ThrowUnlessOk(status, queue.Name, queue.Options);
                if (!_batch.Read(command))
                {
                    _batch.Replace(
                        await Binding.Commands.FetchLeftOutAsync(lease, command.CopyReply(), cancellationToken).ConfigureAwait(false)
                    );
                }

                _batch.Latency = TimeProvider.System.GetElapsedTime(started);
                return _batch;
            }
            catch (WetwareException failure) when (IncarnationException.HasCaused(failure))
            {
                // The cluster was restored or recovered, so whatever the command has leased is void. Try again.
            }
        }
    }

    private QueueCommand CommandFor(in LeaseRequest request)
    {
        if (Binding.Id is var id && id != _commandsFor)
        {
            _commands.Clear();
            _commandsFor = id;
        }

        if (!_commands.TryGetValue(request, out var command))
        {
            var milliseconds = QueueFailures.Milliseconds(visibility, "a lease's visibility");
            _commands[request] = command = QueueCommand.Lease(id, request.Count, milliseconds) with
            {
                Sharing = request.Sharing,
                MayWait = request.MayWait,
                RunLength = (ushort)request.RunLength,
                ReportsBacklog = true,
                IsOfConsumer = true,
                Application = queue.Commands.Application,
            };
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
                new(binding.Commands, binding.Id, visibility, TimeProvider.System, queue.Commands.Held)
                {
                    Closed = binding.Commands.Session.Owner?.Ended ?? default,
                }
            );
        }
    }
}
