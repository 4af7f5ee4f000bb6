using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for <see cref="HttpClient"/>, whose timeout would set a real timer. The client gets no timeout; instead, its outermost handler
/// enforces the timeout in virtual time.
/// </summary>
internal static class HttpHooks
{
    private static readonly ConditionalWeakTable<HttpClient, Deadline> s_deadlines = [];

    [Replaces(typeof(HttpClient))]
    public static HttpClient NewHttpClient(HttpMessageHandler handler) => NewHttpClient(handler, disposesHandler: true);

    [Replaces(typeof(HttpClient))]
    public static HttpClient NewHttpClient(HttpMessageHandler handler, bool disposesHandler)
    {
        var deadline = new Deadline(handler, disposesHandler);
        var client = new HttpClient(deadline);
        s_deadlines.Add(client, deadline);
        set_Timeout(client, client.Timeout);
        return client;
    }

    [Replaces]
    public static TimeSpan Timeout(HttpClient client) => s_deadlines.TryGetValue(client, out var deadline) ? deadline.Time : client.Timeout;

#pragma warning disable CA1707, IDE1006 // A hook has the name of what it replaces.
    [Replaces]
    public static void set_Timeout(HttpClient client, TimeSpan timeout)
#pragma warning restore CA1707, IDE1006
    {
        // The real setter validates: it throws if the value is invalid, or if the client has sent a request.
        client.Timeout = timeout;
        if (s_deadlines.TryGetValue(client, out var deadline))
        {
            deadline.Time = timeout;
            client.Timeout = System.Threading.Timeout.InfiniteTimeSpan;
        }
    }

    private sealed class Deadline(HttpMessageHandler inner, bool disposesInner) : DelegatingHandler(inner)
    {
        public TimeSpan Time { get; set; }

        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
            TaskHooks.Ended(WithinAsync(token => Task.FromResult(base.Send(request, token)), cancellationToken)).GetAwaiter().GetResult();

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            WithinAsync(token => base.SendAsync(request, token), cancellationToken);

        [System.Diagnostics.CodeAnalysis.SuppressMessage("Usage", "CA2215", Justification = "The base class only disposes the handler.")]
        protected override void Dispose(bool disposing) => base.Dispose(disposing && disposesInner);

        private async Task<HttpResponseMessage> WithinAsync(
            Func<CancellationToken, Task<HttpResponseMessage>> send,
            CancellationToken token
        )
        {
            using var expiry = new CancellationTokenSource(Time, ClockHooks.Guards);
            var link = token.UnsafeRegister(_ => CancellationHooks.Expire(expiry), null);
            try
            {
                return await send(expiry.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException failure) when (expiry.IsCancellationRequested && !token.IsCancellationRequested)
            {
                throw new TaskCanceledException(
                    FormattableString.Invariant(
                        $"The request was canceled due to the configured HttpClient.Timeout of {Time.TotalSeconds} seconds elapsing."
                    ),
                    new TimeoutException(failure.Message, failure),
                    failure.CancellationToken
                );
            }
            finally
            {
                link.Unregister();
            }
        }
    }
}
