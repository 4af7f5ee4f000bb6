using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>The groups, for a session with a quota. Messages and large values beyond it are refused. Safe for concurrent use.</summary>
internal sealed class QuotaGuard(IGroupQueues queues, TenantUsage usage, long quota) : IGroupQueues
{
    public async Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        var (opensSession, bytes) = request.Kind == RequestKind.Command ? Read(request.Bytes) : default;
        if (opensSession)
        {
            // So the first messages need not wait, and keep their order.
            await usage.MeasureAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (bytes > 0)
        {
            try
            {
                await usage.BeginAsync(bytes, quota).ConfigureAwait(false);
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

    private static (bool OpensSession, long Bytes) Read(ReadOnlyMemory<byte> command)
    {
        using var message = new MessageReader();
        message.Open(command);
        var (wire, bytes) = (message.GetRoot<Wire.Command.Reader>(), 0L);
        if (wire.Which == Wire.Command.Which.Transact)
        {
            foreach (var operation in wire.Transact)
            {
                if (operation.Which == Wire.Operation.Which.Enqueue)
                {
                    bytes += TenantMeter.MessageBytes + operation.Enqueue.Payload.Span.Length + operation.Enqueue.Headers.Span.Length;
                }
                else if (operation.Which == Wire.Operation.Which.Put && operation.Put.Value.Span.Length > QueueLimits.SmallValueBytesMax)
                {
                    bytes += operation.Put.Value.Span.Length;
                }
            }
        }

        return (wire.Which == Wire.Command.Which.OpenSession, bytes);
    }
}
