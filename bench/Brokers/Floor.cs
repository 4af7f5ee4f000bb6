using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Brokers;

/// <summary>
/// The least work that a replicated write takes on this host, as a baseline for real systems: three <see cref="FloorServer"/> processes,
/// which get all messages that a load has in flight as one batch. For the plain floor, one thread sends the batch and waits for the answer.
/// The secure floor adds what no real system can leave out: TLS, a checksum for each message, and a <see cref="FloorClient"/> with an
/// awaiting caller for each message.
/// </summary>
internal sealed class Floor(Load load, bool isSecure) : IAsyncDisposable
{
    public const string Name = "floor";
    public const string SecureName = "secure-floor";

    private readonly Servers _servers = new();
    private FloorLink? _leader;
    private long _sent;

    private int Callers => load.Clients * load.InFlight;

    public async Task<Comparison.Cell> StartAsync(TemporaryFolder folder, CancellationToken stop)
    {
        var followers = await Task.WhenAll(AddAsync([]), AddAsync([]));
        var leader = _leader = FloorLink.Connect(await AddAsync(followers));
        if (!isSecure)
        {
            var batch = RandomNumberGenerator.GetBytes(Callers * load.Bytes);
            leader.Socket.ReceiveTimeout = leader.Socket.SendTimeout;
            return Cell(Name, time => Task.Run(() => Run(leader, batch, time, stop), stop));
        }

        var client = new FloorClient(leader, Callers, load.Bytes);
        var callers = Enumerable.Range(0, Callers).Select(_ => client.NewCaller(RandomNumberGenerator.GetBytes(load.Bytes))).ToArray();
        return Cell("secure floor", async time =>
        {
            var round = ClosedLoop.RunAsync(callers, time, stop);
            return await Task.WhenAny(round, client.Failure) == round
                ? await round
                : throw new IOException($"the secure floor has failed: {(await client.Failure).Message}");
        });

        Task<string> AddAsync(string[] addresses) =>
            _servers
                .Add(new Child(["broker", FloorServer.Name, folder.Take(), $"{Callers}", $"{load.Bytes}", $"{isSecure}", .. addresses]))
                .LineAsync(stop);
    }

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        _leader?.Dispose();
        return ValueTask.CompletedTask;
    }

    private Comparison.Cell Cell(string name, Func<TimeSpan, Task<Round>> run) =>
        new(load.Name, name, async time => await _servers.MeasureAsync(() => run(time)) with { PayloadBytes = load.Bytes });

    private Round Run(FloorLink leader, byte[] batch, TimeSpan time, CancellationToken stop)
    {
        var latencies = Percentiles.NewHistogram();
        var clock = Stopwatch.StartNew();
        do
        {
            stop.ThrowIfCancellationRequested();
            var began = clock.ElapsedTicks;
            leader.Send(batch);
            var stored = leader.ReceiveCount();
            latencies.RecordValueWithCount(clock.ElapsedTicks - began, Callers);
            if (stored != ++_sent)
            {
                throw new InvalidDataException($"the floor has stored {stored} batches instead of {_sent}");
            }
        } while (clock.Elapsed < time);
        return new(latencies.TotalCount, clock.Elapsed, Percentiles.Of(latencies));
    }
}
