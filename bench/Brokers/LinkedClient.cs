namespace Wetware.Bench.Brokers;

/// <summary>Calls the <see cref="WwClient"/> of a <see cref="WwBuild"/>, whose load context has its own copies of the interfaces.</summary>
internal sealed class LinkedClient : IPublisher, IKeyClient, IConsumer, IRequestClient
{
    private readonly IAsyncDisposable _client;
    private readonly Func<ReadOnlyMemory<byte>, Task> _publish;
    private readonly Func<ReadOnlyMemory<byte>[], Task> _publishBatch;
    private readonly Func<ReadOnlyMemory<byte>, Task> _publishTraced;
    private readonly Func<ReadOnlyMemory<byte>, Task> _openAndPublish;
    private readonly Func<Task> _purge;
    private readonly Func<Task<long>> _count;
    private readonly Func<Action, CancellationToken, Task> _consume;
    private readonly Func<string, ReadOnlyMemory<byte>, Task> _put;
    private readonly Func<string, Task<ReadOnlyMemory<byte>>> _get;
    private readonly Func<string, Task<long>> _countKeys;

    public LinkedClient(IAsyncDisposable client)
    {
        _client = client;
        Bind(nameof(PublishAsync), out _publish);
        Bind(nameof(PublishBatchAsync), out _publishBatch);
        Bind(nameof(PublishTracedAsync), out _publishTraced);
        Bind(nameof(OpenAndPublishAsync), out _openAndPublish);
        Bind(nameof(PurgeAsync), out _purge);
        Bind(nameof(CountAsync), out _count);
        Bind(nameof(ConsumeAsync), out _consume);
        Bind(nameof(PutAsync), out _put);
        Bind(nameof(GetAsync), out _get);
        Bind(nameof(CountKeysAsync), out _countKeys);

        void Bind<T>(string name, out T method)
            where T : Delegate => method = client.GetType().GetMethod(name)!.CreateDelegate<T>(client);
    }

    public Task PublishAsync(ReadOnlyMemory<byte> payload) => _publish(payload);

    public Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads) => _publishBatch(payloads);

    public Task PublishTracedAsync(ReadOnlyMemory<byte> payload) => _publishTraced(payload);

    public Task OpenAndPublishAsync(ReadOnlyMemory<byte> payload) => _openAndPublish(payload);

    public Task PurgeAsync() => _purge();

    public Task<long> CountAsync() => _count();

    public Task ConsumeAsync(Action acked, CancellationToken stop) => _consume(acked, stop);

    public Task PutAsync(string key, ReadOnlyMemory<byte> value) => _put(key, value);

    public Task<ReadOnlyMemory<byte>> GetAsync(string key) => _get(key);

    public Task<long> CountKeysAsync(string prefix) => _countKeys(prefix);

    public ValueTask DisposeAsync() => _client.DisposeAsync();
}
