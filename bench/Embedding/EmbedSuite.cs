using BenchmarkDotNet.Attributes;

namespace Wetware.Bench.Embedding;

/// <summary>Measures the public API of a single embedded node. The allocated bytes are those of the whole process.</summary>
[BenchmarkCategory("embed")]
public class EmbedSuite
{
    private const int Few = 100;
    private const int Many = 32 * HostLoads.InFlight;
    private EmbeddedHost _host = null!;
    private HostLoads _loads = null!;

    /// <summary>Starts the node.</summary>
    [GlobalSetup]
    public async Task StartAsync()
    {
        _host = await EmbeddedHost.StartAsync(CancellationToken.None);
        _loads = await HostLoads.OpenAsync(_host.Node.Session, CancellationToken.None);
    }

    /// <summary>Sequential publishes. A purge keeps the queue short.</summary>
    [Benchmark(OperationsPerInvoke = 10 * Few)]
    public async Task Publish()
    {
        await _loads.PublishAsync(10 * Few, published: null, CancellationToken.None);
        await _loads.PurgeAsync(CancellationToken.None);
    }

    /// <summary>Publishes from 256 concurrent callers.</summary>
    [Benchmark(OperationsPerInvoke = Many)]
    public async Task PublishConcurrently()
    {
        await _loads.PublishManyAsync(Many, published: null, CancellationToken.None);
        await _loads.PurgeAsync(CancellationToken.None);
    }

    /// <summary>A put with a task.</summary>
    [Benchmark(OperationsPerInvoke = Few)]
    public Task Put() => _loads.PutAsync(Few, done: null, CancellationToken.None);

    /// <summary>A put of a span.</summary>
    [Benchmark(OperationsPerInvoke = Few)]
    public Task PutSpan() => _loads.PutSpanAsync(Few, done: null, CancellationToken.None);

    /// <summary>A get with a task and a copy of the value.</summary>
    [Benchmark(OperationsPerInvoke = Few)]
    public Task Get() => _loads.GetAsync(Few, done: null, CancellationToken.None);

    /// <summary>A get to a buffer writer.</summary>
    [Benchmark(OperationsPerInvoke = Few)]
    public Task GetToBuffer() => _loads.GetToBufferAsync(Few, done: null, CancellationToken.None);

    /// <summary>A routing query with one record.</summary>
    [Benchmark(OperationsPerInvoke = Few)]
    public Task Query() => _loads.QueryAsync(Few, CancellationToken.None);

    /// <summary>Stops the node.</summary>
    [GlobalCleanup]
    public async Task StopAsync() => await _host.DisposeAsync();
}
