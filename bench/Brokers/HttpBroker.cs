using System.Text;

namespace Wetware.Bench.Brokers;

/// <summary>Publishes to a running system over HTTP/1.1.</summary>
/// <param name="name">The name in the table.</param>
/// <param name="processor">Returns the processor time of its servers.</param>
/// <param name="stored">Counts its messages.</param>
/// <param name="urls">Its servers.</param>
/// <param name="request">Makes the request for a payload.</param>
internal sealed class HttpBroker(
    string name,
    Func<TimeSpan> processor,
    Func<Task<long?>> stored,
    IReadOnlyList<string> urls,
    Func<ReadOnlyMemory<byte>, HttpRequestMessage> request
) : IBroker
{
    public string Name => name;

    public TimeSpan Processor => processor();

    public static HttpBroker Of(HttpNodes ours, bool isIdempotent) =>
        new(
            isIdempotent ? "Wetware with Idempotency-Key" : "Wetware",
            () => ours.Processor,
            ours.CountAsync,
            ours.Urls,
            payload =>
            {
                var post = new HttpRequestMessage(HttpMethod.Post, HttpNodes.Queue + "/messages")
                {
                    Content = new ReadOnlyMemoryContent(payload),
                };
                if (isIdempotent)
                {
                    post.Headers.Add("Idempotency-Key", $"{Guid.NewGuid()}");
                }

                return post;
            }
        );

    public static HttpBroker Of(EtcdBroker etcd, IPublisher counter)
    {
        var count = 0L;
        return new(
            etcd.Name,
            () => etcd.Processor,
            counter.CountAsync,
            etcd.Urls,
            payload =>
            {
                var key = Convert.ToBase64String(Encoding.UTF8.GetBytes($"m/{Interlocked.Increment(ref count):d12}"));
                return new(HttpMethod.Post, "/v3/kv/put")
                {
                    Content = new StringContent($$"""{"key":"{{key}}","value":"{{Convert.ToBase64String(payload.Span)}}"}"""),
                };
            }
        );
    }

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(new Publisher(urls[number % urls.Count], request, stored));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Publisher(string url, Func<ReadOnlyMemory<byte>, HttpRequestMessage> request, Func<Task<long?>> stored)
        : IPublisher
    {
        private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(url) };

        public async Task PublishAsync(ReadOnlyMemory<byte> payload)
        {
            using var post = request(payload);
            using var response = await _http.SendAsync(post);
            response.EnsureSuccessStatusCode();
        }

        public Task<long?> CountAsync() => stored();

        public ValueTask DisposeAsync()
        {
            _http.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
