using Wetware.Core;
using Wolverine;
using Wolverine.Configuration;
using Wolverine.Transports.Sending;

namespace Wetware.Wolverine;

/// <summary>
/// Publishes each envelope immediately. The Wetware client batches concurrent publishes by itself, so no envelope waits for a batching
/// timer.
/// </summary>
internal sealed class EndpointSender(WetwareEndpoint endpoint, bool isForDeadLetters) : ISender
{
    public bool SupportsNativeScheduledSend => true;

    public Uri Destination => endpoint.Uri;

    public async Task<bool> PingAsync()
    {
        try
        {
            await endpoint.ResolveAsync().ConfigureAwait(false);
            return true;
        }
        catch (WetwareException)
        {
            return false;
        }
    }

    /// <exception cref="SendRejectedException">
    /// The Wetware client has given up, after its own retries. With any other exception type, Wolverine's inline send would report success
    /// to its caller, retry from memory, and at last discard the message.
    /// </exception>
    public async ValueTask SendAsync(Envelope envelope)
    {
        try
        {
            // Serialize the body before mapping the headers, because a serializer can be asynchronous and can add headers.
            await envelope.GetDataAsync().ConfigureAwait(false);
            var message = isForDeadLetters ? endpoint.Mapper.WriteDeadLetter(envelope, envelope.Failure) : endpoint.Mapper.Write(envelope);
            try
            {
                await endpoint.PublishAsync(message).ConfigureAwait(false);
            }
            catch (WetwareException refusal) when (refusal.Reason == FailureReason.Exhausted)
            {
                if (!endpoint.Transport.Deliveries.TrySendAsHandler(envelope, endpoint, message, out var again))
                {
                    throw;
                }

                await again.ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            // A durable or buffered endpoint keeps the message, and sends it again by itself.
            if (endpoint.Mode is not (EndpointMode.Durable or EndpointMode.BufferedInMemory))
            {
                endpoint.Transport.Deliveries.Fail(envelope, failure);
            }

            if (failure is WetwareException)
            {
                throw new SendRejectedException($"{Destination}: {failure.Message}", failure);
            }

            throw;
        }
    }
}
