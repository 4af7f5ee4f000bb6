using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The message leases that a program holds, by their numbers. They are renewed while they are in this collection. Not safe for concurrent
/// use.
/// </summary>
internal sealed class ProgramLeases : IAsyncDisposable
{
    private static readonly TimeSpan s_visibility = TimeSpan.FromSeconds(5);
    private readonly Dictionary<ulong, Lease> _held = [];
    private ulong _last;

    /// <summary>Leases a message; null if none becomes ready in time.</summary>
    public async Task<(ulong Number, Lease Lease)?> TakeAsync(MessageQueue queue, TimeSpan wait, CancellationToken stop)
    {
        if (_held.Count >= Limits.ProgramLeasesMax || _held.Values.Sum(static lease => lease.Payload.Length) >= Limits.ProgramLeaseBytesMax)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"the program holds {Limits.ProgramLeasesMax} leases or {Limits.ProgramLeaseBytesMax >> 20} MiB; ack or nack some"
            );
        }

        using var source = new LeaseSource(queue, s_visibility);
        using var patience = stop.WithTimeout(wait);
        do
        {
            var reply = await source.LeaseAsync(count: 1, LeaseSharing.Batch, rides: false, stop).ConfigureAwait(false);
            foreach (var damage in reply.Damaged)
            {
                ConsumerErrors.Report(callback: null, source.Binding.Commands.Session.Owner, damage);
            }

            if (reply.Messages is [var message])
            {
                var lease = source.Keep(message);
                lease.CountConsumed();
                _held.Add(++_last, lease);
                return (_last, lease);
            }
        } while (await WaitAsync(queue, patience.Token).ConfigureAwait(false));
        return null;
    }

    /// <summary>Hands a lease over to the caller; null if the program does not hold it.</summary>
    public Lease? Remove(ulong number) => _held.Remove(number, out var lease) ? lease : null;

    public ValueTask DisposeAsync() => new(Task.WhenAll(_held.Values.Select(static lease => lease.DisposeAsync().AsTask())));

    private static async Task<bool> WaitAsync(MessageQueue queue, CancellationToken patience)
    {
        try
        {
            await queue.RestAsync(patience).ConfigureAwait(false);
            return !patience.IsCancellationRequested;
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            return false;
        }
    }
}
