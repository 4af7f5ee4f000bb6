using System.Collections.Concurrent;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability;

/// <summary>Records the calls of concurrent clients in one process. All members are thread-safe, and none holds a lock over a call.</summary>
public sealed class Recorder<TInput, TOutput>
{
    private readonly ConcurrentQueue<PendingCall<TInput, TOutput>> _calls = new();
    private readonly ConcurrentQueue<(long Tick, DateTime Time, string Text)> _marks = new();

    /// <summary>Hashes outputs, to detect one that changes after it was recorded; null if the output type is immutable.</summary>
    private readonly Structure? _outputs = Fingerprints.IsImmutable(typeof(TOutput)) ? null : new();
    private long _clock;

    /// <summary>
    /// Records the invocation of a call; use it just before you make that call. The call's outcome is unknown until you report one through
    /// the returned object.
    /// </summary>
    /// <param name="client">The caller, for reports.</param>
    /// <param name="input">The call and its arguments.</param>
    public PendingCall<TInput, TOutput> Begin(int client, TInput input)
    {
        var call = new PendingCall<TInput, TOutput>(this, client, input, Tick());
        _calls.Enqueue(call);
        return call;
    }

    /// <summary>Makes a call and records it. If it throws, its outcome is unknown, and the exception passes through.</summary>
    public TOutput Record(int client, TInput input, Func<TOutput> call)
    {
        var pending = Begin(client, input);
        var output = call();
        pending.Complete(output);
        return output;
    }

    /// <inheritdoc cref="Record"/>
    public async Task<TOutput> RecordAsync(int client, TInput input, Func<Task<TOutput>> call)
    {
        var pending = Begin(client, input);
        var output = await call().ConfigureAwait(false);
        pending.Complete(output);
        return output;
    }

    /// <summary>Notes an event for the HTML timeline, such as a fault that you inject. It does not affect the verdict.</summary>
    /// <param name="text">What happens, such as "kill node 2".</param>
    public void Mark(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        _marks.Enqueue((Volatile.Read(ref _clock), DateTime.UtcNow, text));
    }

    /// <summary>The history until now, in the order of invocation. Calls in progress have an unknown outcome.</summary>
    /// <exception cref="InvalidOperationException">An output has changed since it was recorded, as a reused buffer does.</exception>
    public IReadOnlyList<Operation<TInput, TOutput>> ToHistory()
    {
        // Cut the history at one instant, and treat the outcome of a call that returns later as unknown. Such a call may have observed
        // another call that starts too late to be listed here.
        var now = Volatile.Read(ref _clock);
        var operations = _calls
            .Select(call => call.At(now))
            .Where(call => call.Invoked <= now)
            .OrderBy(static call => call.Invoked)
            .ToArray();
        var times = new DateTime[now + 1];
        foreach (var call in _calls)
        {
            call.CopyTimesTo(times);
        }

        return new RecordedHistory<TInput, TOutput>(operations, new(times, [.. _marks]));
    }

    internal long Tick() => Interlocked.Increment(ref _clock);

    /// <summary>The hash of an output's content; null if it cannot change or has no hash.</summary>
    internal int? HashOf(TOutput? output)
    {
        try
        {
            return _outputs?.Hash(output);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // An output that cannot be hashed is no error: a model may ignore it, or compare it in its own way.
            return null;
        }
    }
}
