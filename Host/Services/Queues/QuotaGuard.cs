using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>The groups, for a session with a quota. Messages and keys beyond it are refused. Safe for concurrent use.</summary>
internal sealed class QuotaGuard(IGroupQueues queues, TenantUsage usage, long quota) : IGroupQueues
{
    /// <summary>Bytes beyond the quota for the keys of readers and consumers, which must go on in order to make room.</summary>
    private const long ReserveBytes = 1L << 30;

    public async Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        var (opensSession, bytes, reserve) = request.Kind == RequestKind.Command ? Read(request.Bytes) : default;
        if (opensSession)
        {
            // So the first messages need not wait, and keep their order.
            await usage.MeasureAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (bytes > 0)
        {
            try
            {
                await usage.BeginAsync(bytes, quota, reserve).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
            {
                return Outcome.Dropped(failure.Message);
            }
        }

        try
        {
            return await queues.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            usage.End(request.Group, bytes);
        }
    }

    private static (bool OpensSession, long Bytes, long Reserve) Read(ReadOnlyMemory<byte> command)
    {
        using var message = new MessageReader();
        message.Open(command);
        var (wire, bytes, reserve) = (message.GetRoot<Wire.Command.Reader>(), 0L, ReserveBytes);
        if (wire.Which == Wire.Command.Which.Transact)
        {
            foreach (var operation in wire.Transact)
            {
                if (operation.Which == Wire.Operation.Which.Enqueue)
                {
                    bytes += TenantMeter.MessageBytes + operation.Enqueue.Payload.Span.Length + operation.Enqueue.Headers.Span.Length;
                    bytes += operation.Enqueue.HasKey ? QueueLimits.DedupeKeyBytes : 0;
                    reserve = 0;
                }
                else if (operation.Which == Wire.Operation.Which.Put)
                {
                    var put = operation.Put;
                    bytes += QueueLimits.KeyOverheadBytes + put.Key.Span.Length + put.Value.Span.Length;
                    reserve = IsOfConsumer(put.Key.Span) && put.Value.Span.Length <= QueueLimits.SmallValueBytesMax ? reserve : 0;
                }
            }
        }

        return (wire.Which == Wire.Command.Which.OpenSession, bytes, reserve);
    }

    private static bool IsOfConsumer(ReadOnlySpan<byte> key) => key.StartsWith("readers/"u8) || key.StartsWith("consumers/"u8);
}
