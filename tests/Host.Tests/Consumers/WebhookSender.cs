using System.Net;
using Wetware.Client;

namespace Wetware.Host.Tests.Consumers;

public sealed record Webhook(Uri Url);

internal sealed class WebhookSender(HttpClient http) : IMessageHandler<Webhook>
{
    public async ValueTask HandleAsync(QueueMessage<Webhook> message, CancellationToken cancellationToken)
    {
        using var response = await http.PostAsync(message.Value.Url, content: null, cancellationToken);
        if (response.StatusCode == HttpStatusCode.Gone)
        {
            await message.Lease.RejectAsync("the endpoint is gone", cancellationToken);
        }
        else if (response.Headers.RetryAfter?.Delta is { } delay)
        {
            await message.Lease.PostponeAsync(delay, cancellationToken);
        }
        else
        {
            response.EnsureSuccessStatusCode();
        }
    }
}
