using System.Net;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Sends calls to the cluster through each kind of <c>Entry</c>: a client, a node's own session, or HTTP.</summary>
internal sealed class Entries(SimulatedCluster cluster, WetwareClient client, WetwareClient impatient, HttpClient http)
{
    private const int HttpAttemptsMax = 6;

    private TimeSpan _lastSuccess;

    public Task<T> CallAsync<T>(Call call, Func<WetwareSession, Task<T>> work) =>
        call.Entry switch
        {
            Entry.Embedded => NodeOf(call.Number).RunAsync(node => work(node.Session)),
            Entry.ImpatientClient => work(impatient.Session),
            _ => CallPatientlyAsync(work),
        };

    /// <summary>Sends a call over HTTP, with retries at other nodes. Returns the response's body, or null if a get finds no key.</summary>
    public async Task<byte[]?> SendAsync(Call call, long id, HttpMethod method, string route)
    {
        for (var attempt = 0; attempt < HttpAttemptsMax; attempt++)
        {
            using var request = new HttpRequestMessage(method, WebCopy.UrlOf(NodeOf(call.Number + attempt), route));
            if (call.Kind is not (CallKind.Get or CallKind.Count))
            {
                request.Content = new ByteArrayContent(BitConverter.GetBytes(id));
                request.Headers.Add("Idempotency-Key", $"call-{id}");
            }

            try
            {
                using var response = await http.SendAsync(request);
                var body = await response.Content.ReadAsByteArrayAsync();
                if (response.IsSuccessStatusCode || (response.StatusCode == HttpStatusCode.NotFound && call.Kind == CallKind.Get))
                {
                    return response.IsSuccessStatusCode ? body : null;
                }

                Violation.Unless(
                    response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests,
                    $"{method} {request.RequestUri} of call {id} got {response.StatusCode}: {Encoding.UTF8.GetString(body)}"
                );
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                // Retry at the next node with the same idempotency key.
            }

            await Task.Delay(100 << attempt);
        }

        throw new WetwareException(FailureReason.OutcomeUnknown, "no node has answered");
    }

    private SimulatedHost NodeOf(int number) => cluster.Nodes[number % cluster.Nodes.Count];

    /// <summary>
    /// Calls through the default client, and checks that it does not give up during an outage much shorter than its retry timeout.
    /// </summary>
    private async Task<T> CallPatientlyAsync<T>(Func<WetwareSession, Task<T>> work)
    {
        var began = cluster.Elapsed;
        try
        {
            var result = await work(client.Session);
            _lastSuccess = cluster.Elapsed;
            return result;
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Unavailable or FailureReason.TimedOut)
        {
            var outage = cluster.Elapsed - (_lastSuccess < began ? _lastSuccess : began);
            Violation.Unless(outage > WetwareClientOptions.Default.OutageMax / 2, $"the client gave up after {outage}: {failure}");
            throw;
        }
    }
}
