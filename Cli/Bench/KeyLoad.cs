using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using Wetware.Cli.Connections;
using Wetware.Client;

namespace Wetware.Cli.Bench;

/// <summary>Puts and gets keys of its own. Each operation in flight has a key to itself, so each get must return the last put.</summary>
internal sealed class KeyLoad(BenchPlan plan, KeyClient keys, ClusterRoom room) : IBenchLoad
{
    /// <summary>The concurrent calls that check or remove the keys.</summary>
    private const int Parallelism = 64;

    private readonly ConcurrentQueue<Slot> _free = new();
    private readonly ConcurrentQueue<Slot> _all = new();
    private bool _isRemoving;
    private int _running;
    private int _count;

    public string Rights => $"the rights 'read' and 'write' on the keys '{plan.Name}/*'";

    /// <summary>Tries both rights, so that a missing one fails before anything is stored.</summary>
    public async Task OpenAsync(CancellationToken stop)
    {
        await keys.GetAsync($"{plan.Name}/0", stop);
        await keys.DeleteAsync($"{plan.Name}/0", cancellationToken: stop);
    }

    /// <remarks>
    /// A put is not cancelled, because an abandoned one could still take effect after the removal of its key. The removal waits for it.
    /// </remarks>
    public async ValueTask CallAsync(CancellationToken stop)
    {
        Interlocked.Increment(ref _running);
        try
        {
            stop.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isRemoving), this);
            var slot = _free.TryDequeue(out var free) ? free : NewSlot();
            if (slot.Puts > 0 && Random.Shared.Next(100) < plan.ReadPercent)
            {
                await ReadAsync(slot, stop);
            }
            else
            {
                BinaryPrimitives.WriteInt64LittleEndian(slot.Value, ++slot.Puts);
                await keys.PutAsync(slot.Key, slot.Value.AsMemory(), default, CancellationToken.None);
            }

            _free.Enqueue(slot);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    public Task CheckAsync(TimeSpan timeout, CancellationToken stop) =>
        EachAsync(slot => RequestTimeout.WithinAsync(timeout, limit => ReadAsync(slot, limit), stop), stop);

    public async Task RemoveAsync(CancellationToken stop)
    {
        Interlocked.Exchange(ref _isRemoving, true);
        while (Volatile.Read(ref _running) > 0)
        {
            await Task.Delay(10, stop);
        }

        await EachAsync(slot => keys.DeleteAsync(slot.Key, cancellationToken: stop), stop);
    }

    private Task EachAsync(Func<Slot, Task> visit, CancellationToken stop) =>
        Parallel.ForEachAsync(_all, new ParallelOptions { MaxDegreeOfParallelism = Parallelism, CancellationToken = stop }, (slot, _) =>
            new(visit(slot))
        );

    private Slot NewSlot()
    {
        room.Add(plan.Bytes);
        var key = string.Create(CultureInfo.InvariantCulture, $"{plan.Name}/{Interlocked.Increment(ref _count)}");
        var slot = new Slot(key, RandomNumberGenerator.GetBytes(plan.Bytes));
        _all.Enqueue(slot);
        return slot;
    }

    private async Task ReadAsync(Slot slot, CancellationToken stop)
    {
        if (await keys.GetAsync(slot.Key, stop) is not { } entry || !entry.Value.Span.SequenceEqual(slot.Value))
        {
            throw new InvalidDataException($"the key '{slot.Key}' does not have the last value that the cluster has acknowledged");
        }
    }

    private sealed class Slot(string key, byte[] value)
    {
        public string Key => key;

        public byte[] Value => value;

        public long Puts { get; set; }
    }
}
