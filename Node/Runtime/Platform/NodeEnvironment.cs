using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Platform;

/// <summary>
/// What one run of a node gets from the outside: its options, clock, network, data folder and logger. It also has the lifetime of the run:
/// it supervises the jobs and owns the node's disposable components (parts), so that a start that fails half-way and a stop release them in
/// the same way.
/// </summary>
internal sealed class NodeEnvironment : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private readonly List<object> _parts = [];

    /// <exception cref="StorageException">The data folder cannot be used.</exception>
    public NodeEnvironment(RuntimeOptions options, ILogger logger)
    {
        Options = options;
        Logger = logger;
        Network = new(options.Network);
        Jobs = new(logger, Time);
        Heap = new(options.TrimHeap, Jobs.Guard);
        Stopping = _stop.Token;
        Server = ServerId.Create(Time.GetUtcNow(), NewSeed());
        Folder = Own(DataFolder.Open(options.DataFolder));
    }

    public RuntimeOptions Options { get; }

    /// <inheritdoc cref="RuntimeOptions.Time"/>
    public TimeProvider Time => Options.Time;

    public NodeNetwork Network { get; }

    public DataFolder Folder { get; }

    public JobSupervisor Jobs { get; }

    public Heap Heap { get; }

    public ILogger Logger { get; }

    /// <summary>The id of this run of the node, which changes at each start.</summary>
    public ServerId Server { get; }

    /// <summary>Cancelled when the node stops, which ends its background jobs.</summary>
    public CancellationToken Stopping { get; }

    public static ulong NewSeed() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Starts a job that lasts until <see cref="Stopping"/>. Must be called during the start.</summary>
    public void Run(string name, Func<CancellationToken, Task> job) => _running.Add(Jobs.WatchAsync(name, job(Stopping), Stopping));

    /// <summary>
    /// Takes ownership of a part. Parts are disposed in the reverse order of these calls. Must be called during the start.
    /// </summary>
    public T Own<T>(T part)
        where T : class
    {
        Invariant.Check(part is IDisposable or IAsyncDisposable);
        _parts.Add(part);
        return part;
    }

    /// <summary>Disposes a part now, instead of when the node stops.</summary>
    public async ValueTask ReleaseAsync(object part)
    {
        Invariant.Check(_parts.Remove(part));
        if (part is IAsyncDisposable slow)
        {
            await slow.DisposeAsync().ConfigureAwait(false);
        }
        else
        {
            ((IDisposable)part).Dispose();
        }
    }

    public async Task StopJobsAsync()
    {
        Jobs.Stop();
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await StopJobsAsync().ConfigureAwait(false);
        while (_parts.Count > 0)
        {
            await ReleaseAsync(_parts[^1]).ConfigureAwait(false);
        }

        _stop.Dispose();
    }
}
