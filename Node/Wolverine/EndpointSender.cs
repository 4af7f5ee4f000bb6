using Wetware.Core;
using Wolverine;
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
        // Serialize the body before mapping the headers, because a serializer can be asynchronous and can add headers.
        await envelope.GetDataAsync().ConfigureAwait(false);
        try
        {
            var message = isForDeadLetters ? endpoint.Mapper.WriteDeadLetter(envelope) : endpoint.Mapper.Write(envelope);
            await endpoint.PublishAsync(message).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            throw new SendRejectedException($"{Destination}: {failure.Message}", failure);
        }
    }
}
