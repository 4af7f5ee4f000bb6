namespace Wetware.Bench.Brokers;

/// <summary>Publishes to a running system over HTTP/1.1.</summary>
/// <param name="name">The name in the table.</param>
/// <param name="system">The running system, which the caller disposes.</param>
/// <param name="native">A client with the system's own protocol, which counts and removes the messages.</param>
/// <param name="urls">The base URL of each server's HTTP API.</param>
/// <param name="request">Makes the request for a payload.</param>
internal sealed class HttpBroker(
    string name,
    IBroker system,
    IPublisher native,
    IReadOnlyList<string> urls,
    HttpBroker.RequestFactory request
) : IBroker
{
    public delegate HttpRequestMessage RequestFactory(ReadOnlyMemory<byte> payload, Operation operation);

    public string Name => name;

    public Servers Servers => system.Servers;

    public Task<double[]> ReadLoopTimesAsync(CancellationToken stop) => system.ReadLoopTimesAsync(stop);

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(new Publisher(urls[number % urls.Count], request, native));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Publisher(string url, RequestFactory request, IPublisher native) : IPublisher, IRequestClient
    {
        private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(url) };

        public Task PublishAsync(ReadOnlyMemory<byte> payload) => SendAsync(payload, Operation.Publish);

        public Task PublishTracedAsync(ReadOnlyMemory<byte> payload) => SendAsync(payload, Operation.TracedPublish);

        public Task OpenAndPublishAsync(ReadOnlyMemory<byte> payload) => SendAsync(payload, Operation.OpenAndPublish);

        public Task<long> CountAsync() => native.CountAsync();

        public Task PurgeAsync() => native.PurgeAsync();

        public ValueTask DisposeAsync()
        {
            _http.Dispose();
            return ValueTask.CompletedTask;
        }

        private async Task SendAsync(ReadOnlyMemory<byte> payload, Operation operation)
        {
            using var post = request(payload, operation);
            using var response = await _http.SendAsync(post);
            response.EnsureSuccessStatusCode();
        }
    }
}
