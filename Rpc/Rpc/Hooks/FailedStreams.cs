using System.Security.Cryptography;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The failed streams of one peer, by object and caller. Caller zero is the peer itself, and the others are those whose calls it relays.
/// An entry does not keep its object alive. Safe for concurrent use, and takes no other lock than those of its entries.
/// </summary>
internal sealed class FailedStreams
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(WeakReference<ClientHook> Target, ulong Caller), StreamFailure> _failures = [];
    private long _calls;
    private long _heapBytes;
    private ulong _salt;

    /// <summary>The memory of the entries, in bytes.</summary>
    public long HeapBytes => Volatile.Read(ref _heapBytes);

    /// <summary>Whether a failure did not fit. The connection must then end, because that stream could end in success.</summary>
    public bool HasOverflowed { get; private set; }

    /// <summary>Numbers a call that has arrived. Runs under the connection's lock.</summary>
    public long NextNumber() => ++_calls;

    /// <summary>
    /// The name under which this side relays the calls of one of the peer's callers. It is random, so that no other peer can claim it.
    /// </summary>
    public ulong Alias(ulong caller)
    {
        if (Volatile.Read(ref _salt) == 0)
        {
            Interlocked.CompareExchange(ref _salt, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), 0);
        }

        return _salt ^ caller;
    }

    /// <summary>The latest failure of a caller's stream to an object; null if there is none.</summary>
    public StreamFailure? Find(ClientHook target, ulong caller)
    {
        if (!target.HasWeakSelf)
        {
            return null;
        }

        lock (_gate)
        {
            return _failures.GetValueOrDefault((target.WeakSelf, caller));
        }
    }

    /// <summary>Records that a streaming call has failed. Must not be called under a lock.</summary>
    /// <param name="target">How far the call has come. If that is a promise, the failure follows it to its resolution.</param>
    /// <param name="caller">The peer's name for the caller.</param>
    /// <param name="call">The number of the call.</param>
    /// <param name="error">Its error.</param>
    public void Add(ClientHook target, ulong caller, long call, RpcException error)
    {
        var failure = new StreamFailure(error.WithoutCause(), call);
        if (TryStore(target, caller, failure) && MayLeadOn(target))
        {
            target.Pass(new Heir(this, caller, failure));
        }
    }

    /// <summary>Ends the peer's streams to an object to which it has no reference left. Runs under the connection's lock.</summary>
    public void Released(ClientHook target)
    {
        if (!target.HasWeakSelf)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var (key, failure) in _failures)
            {
                if (ReferenceEquals(key.Target, target.WeakSelf))
                {
                    failure.See(_calls + 1);
                }
            }
        }
    }

    private static long CostOf(StreamFailure failure) =>
        HeapCosts.FailedStream + (2L * (failure.Error.Message.Length + (failure.Error.RemoteTrace?.Length ?? 0)));

    private static bool MayLeadOn(ClientHook hook) => hook.IsUnsettled || hook.Resolution is not null;

    /// <returns>False if the stream had failed before, or there is no room.</returns>
    private bool TryStore(ClientHook target, ulong caller, StreamFailure failure)
    {
        var key = (target.WeakSelf, caller);
        lock (_gate)
        {
            if (_failures.TryGetValue(key, out var known) && known.TryInclude(failure.First))
            {
                return false;
            }

            Remove(key);
            if (_failures.Count == Limits.FailedStreamsMax && !TryMakeRoom())
            {
                HasOverflowed = true;
                return false;
            }

            _failures.Add(key, failure);
            Volatile.Write(ref _heapBytes, _heapBytes + CostOf(failure));
            return true;
        }
    }

    // Relayed callers go too: nothing says when they have left, and their relay and they themselves know of the failure.
    private bool TryMakeRoom()
    {
        foreach (var (key, failure) in _failures)
        {
            if (failure.IsSeen || key.Caller != 0 || !key.Target.TryGetTarget(out var target) || target.IsReleased)
            {
                Remove(key);
            }
        }

        return _failures.Count < Limits.FailedStreamsMax;
    }

    private void Remove((WeakReference<ClientHook>, ulong) key)
    {
        if (_failures.Remove(key, out var failure))
        {
            Volatile.Write(ref _heapBytes, _heapBytes - CostOf(failure));
        }
    }

    /// <summary>Takes a failure through a promise, in the place of the failed call, so that it stops the calls behind it.</summary>
    private sealed class Heir(FailedStreams streams, ulong caller, StreamFailure failure) : IOrderMark, ISettleListener
    {
        public void ComesBy(RemoteHook hook) { }

        public void Arrived(ClientHook hook)
        {
            streams.TryStore(hook, caller, failure);
            if (MayLeadOn(hook))
            {
                hook.WhenSettled(this);
            }
        }

        public void Settled(ClientHook hook) => hook.Resolution?.Pass(this);
    }
}
