using System.Security.Cryptography;
using Wetware.Bench.Brokers;

namespace Wetware.Bench.Growth;

/// <summary>Each caller in turn puts a new key, publishes work, gets an earlier key, and publishes to a backlog that nobody consumes.</summary>
internal sealed class MixedLoad(LinkedClient work, LinkedClient backlog)
{
    private readonly byte[] _payload = RandomNumberGenerator.GetBytes(Load.Standard.Bytes);
    private readonly RandomKeys[] _keys =
    [
        .. Enumerable.Range(0, Load.Standard.InFlight).Select(i => new RandomKeys(work, i, Load.Standard.Bytes)),
    ];
    private long _work;
    private long _backlog;

    public IEnumerable<Func<ValueTask>> Callers() => _keys.Select(NewCaller);

    /// <summary>Checks that all work is acked, and that the backlog and the keys are complete. The callers must have ended.</summary>
    public async Task CheckAsync(IBroker broker, Consumers consumers, CancellationToken stop)
    {
        await consumers.AwaitAsync(_work, stop);
        await Load.CheckAsync(broker, work, 0, stop);
        await Load.CheckAsync(broker, backlog, _backlog, stop);
        await RandomKeys.CheckAsync(work, _keys, stop);
    }

    private Func<ValueTask> NewCaller(RandomKeys keys)
    {
        var calls = 0L;
        return () =>
            new(
                (calls++ % 4) switch
                {
                    0 => keys.PutAsync(),
                    1 => PublishAsync(work, ref _work),
                    2 => keys.GetAsync(),
                    _ => PublishAsync(backlog, ref _backlog),
                }
            );
    }

    private Task PublishAsync(LinkedClient client, ref long count)
    {
        Interlocked.Increment(ref count);
        return client.PublishAsync(_payload);
    }
}
