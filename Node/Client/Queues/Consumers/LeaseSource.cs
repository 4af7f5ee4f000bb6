using System.Numerics;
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
    public PrefetchedLeases Waiting { get; } = new(options);

    /// <summary>
    /// Whether to wait for a message before the next <see cref="FillAsync"/>: the last one has found none, or only the queue's last.
    /// </summary>
    public bool ShouldRest => _batch.Messages.Count == 0 || _batch is { Messages.Count: 1, Hint: LeaseHint.Drained };

    /// <summary>Rounds a window down to three significant bits, so that a window that keeps changing needs few cached commands.</summary>
    public static int Round(int count)
    {
        var dropped = Math.Max(0, BitOperations.Log2((uint)count) - 2);
        return count >> dropped << dropped;
    }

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
        // A lease that overtook the returned messages would break their order.
        await Waiting.Returning.WaitAsync(cancellationToken).ConfigureAwait(false);
        var count = Math.Clamp(options.Wanted?.Invoke() ?? ulong.MaxValue, 1, (ulong)Waiting.NextCount);
        var sharing = options.Sharing;
        if (options.FixedPrefetch is null && sharing == LeaseSharing.Batch)
        {
            sharing = Renewer?.HasLeases == true ? LeaseSharing.Idle : LeaseSharing.Window;
        }

        var reply = await LeaseAsync((int)count, sharing, cancellationToken).ConfigureAwait(false);
        Waiting.Add(Binding, Renewer!, reply);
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
                var started = TimeProvider.System.GetTimestamp();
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

                _batch.Latency = TimeProvider.System.GetElapsedTime(started);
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
            _commands[(count, sharing)] = command = QueueCommand.Lease(id, count, visibility) with
            {
                Sharing = sharing,
                ReportsBacklog = true,
                JoinsAcks = options.JoinsAcks,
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
                new(binding.Commands, binding.Id, options.Visibility, TimeProvider.System, queue.Commands.Held)
                {
                    Closed = binding.Commands.Session.Owner?.Ended ?? default,
                }
            );
        }
    }
}
