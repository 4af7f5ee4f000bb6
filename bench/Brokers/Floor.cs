using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// The least work that a replicated write takes on this machine: three <see cref="FloorServer"/> processes. One thread sends all messages
/// that a load has in flight as one batch, and waits for the answer.
/// </summary>
internal sealed class Floor(Load load) : IAsyncDisposable
{
    public const string Name = "floor";

    private readonly Servers _servers = new();
    private readonly byte[] _batch = RandomNumberGenerator.GetBytes(load.Clients * load.InFlight * load.Bytes);
    private NetworkStream? _leader;
    private long _sent;

    public async Task<Comparison.Cell> StartAsync(TemporaryFolder folder, CancellationToken stop)
    {
        var followers = await Task.WhenAll(AddAsync([]), AddAsync([]));
        var leader = _leader = FloorServer.Connect(int.Parse(await AddAsync(followers)));
        leader.ReadTimeout = leader.WriteTimeout = 60_000;
        return new(load.Name, Name, time => _servers.MeasureAsync(() => Task.Run(() => Run(leader, time, stop), stop)));

        Task<string> AddAsync(string[] ports) =>
            _servers.Add(new Child(["broker", FloorServer.Name, folder.Take(), $"{_batch.Length}", .. ports])).LineAsync(stop);
    }

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return _leader?.DisposeAsync() ?? default;
    }

    private Round Run(NetworkStream leader, TimeSpan time, CancellationToken stop)
    {
        var latencies = Percentiles.NewHistogram();
        var answer = new byte[sizeof(long)];
        var clock = Stopwatch.StartNew();
        do
        {
            stop.ThrowIfCancellationRequested();
            var began = clock.ElapsedTicks;
            leader.Write(_batch);
            leader.ReadExactly(answer);
            latencies.RecordValueWithCount(clock.ElapsedTicks - began, _batch.Length / load.Bytes);
            if (BitConverter.ToInt64(answer) != ++_sent)
            {
                throw new InvalidDataException($"the floor has stored {BitConverter.ToInt64(answer)} batches instead of {_sent}");
            }
        } while (clock.Elapsed < time);
        return new(latencies.TotalCount, clock.Elapsed, Percentiles.Of(latencies));
    }
}
