using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A hook is the target of a capability reference: a local object, a remote capability, a promise or an error. References are counted by
/// hand: each place that stores a hook owns one. Safe for concurrent use. Invariant: the count never rises from zero again.
/// </summary>
internal abstract class ClientHook
{
    private int _references = 1;
    private StreamGate? _stream;
    private StreamFailure? _streamFailure;
    private WeakReference<ClientHook>? _weakSelf;

    /// <summary>The largest number of resolved remote promises in any chain of promises that ends at this hook.</summary>
    private int _promisesBefore;

    /// <summary>The target of a resolved promise; null if this is unresolved or not a promise. Borrowed.</summary>
    public virtual ClientHook? Resolution => null;

    /// <summary>Whether this is an unresolved promise, whose calls are queued or may take another route later.</summary>
    public virtual bool IsUnsettled => false;

    /// <summary>The error with which every call fails; null if there is none.</summary>
    public virtual RpcException? Error => null;

    /// <summary>The flow-control window that all streaming calls to this hook share.</summary>
    /// <remarks>
    /// A stream keeps its window when its promise resolves to an object of the same connection. A new one would not count the calls in
    /// flight, and would have to measure the connection again.
    /// </remarks>
    public StreamGate Stream
    {
        get
        {
            var hook = this;
            RemoteHook? earlier = null;
            for (; hook.Resolution is { } next; hook = next)
            {
                if (hook is RemoteHook { _stream: not null } streamed)
                {
                    earlier = streamed;
                }
            }

            return hook._stream ?? hook.MakeStream(earlier);
        }
    }

    /// <summary>Whether this process has made a streaming call through this hook, or through its resolution.</summary>
    public bool HasStream
    {
        get
        {
            var hook = this;
            while (hook is not null && Volatile.Read(ref hook._stream) is null)
            {
                hook = hook.Resolution;
            }

            return hook is not null;
        }
    }

    /// <summary>The latest failure of this process's stream to the hook's object; null if there is none.</summary>
    public StreamFailure? StreamFailure
    {
        get
        {
            StreamFailure? found = null;
            for (var hook = this; hook is not null && found is not { IsSeen: false }; hook = hook.Resolution)
            {
                found = Volatile.Read(ref hook._streamFailure) ?? found;
            }

            return found;
        }
    }

    /// <summary>Whether the last reference has been released.</summary>
    public bool IsReleased => Volatile.Read(ref _references) == 0;

    /// <summary>Whether <see cref="WeakSelf"/> has been asked for. If not, no table has the hook as a key.</summary>
    public bool HasWeakSelf => Volatile.Read(ref _weakSelf) is not null;

    /// <summary>A key for the hook, always the same object, which does not keep the hook's server from being collected.</summary>
    public WeakReference<ClientHook> WeakSelf => _weakSelf ?? Interlocked.CompareExchange(ref _weakSelf, new(this), null) ?? _weakSelf;

    /// <summary>Takes a call and delivers it to its object, after all calls that were delivered here before.</summary>
    /// <param name="call">The call. The hook owns it and completes it exactly once.</param>
    public abstract void Deliver(CallContext call);

    /// <summary>
    /// Sends an ordering marker along the same route as all calls that were delivered here before, and behind them. At the end of the
    /// route, the marker's <c>Arrived</c> is called with the last hook.
    /// </summary>
    /// <param name="mark">The marker. The hook forwards it exactly once.</param>
    public virtual void Pass(IOrderMark mark) => mark.Arrived(this);

    /// <summary>
    /// Calls the listener once, when the promise is resolved. Calls the listener immediately if the promise has been resolved.
    /// </summary>
    /// <param name="listener">The listener. It is called on the thread that resolves the promise, under no lock.</param>
    public virtual void WhenSettled(ISettleListener listener) => listener.Settled(this);

    /// <summary>Tells the hook's object, if it is local and listens, that a peer with a reference to it is lost.</summary>
    public void TellPeerLost(CloseReason reason)
    {
        var hook = this;
        while (hook?.Innermost() is LocalHook { Server: IPeerLossListener listener })
        {
            hook = listener.PeerLost(reason);
        }
    }

    /// <summary>Adds a reference.</summary>
    public ClientHook AddReference()
    {
        var now = Interlocked.Increment(ref _references);
        Invariant.Check(now > 1);
        return this;
    }

    /// <summary>Adds a reference. Returns false if the last one has been released.</summary>
    public bool TryAddReference()
    {
        var seen = Volatile.Read(ref _references);
        while (seen > 0)
        {
            var before = Interlocked.CompareExchange(ref _references, seen + 1, seen);
            if (before == seen)
            {
                return true;
            }

            seen = before;
        }

        return false;
    }

    /// <summary>Releases a reference. The last release disposes the object. Must not be called under a lock.</summary>
    public void Release()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            Volatile.Read(ref _stream)?.Release();
            End();
        }
    }

    /// <summary>The hook at the end of the chain of resolved promises. Borrowed.</summary>
    public ClientHook Innermost()
    {
        var hook = this;
        while (hook.Resolution is { } next)
        {
            hook = next;
        }

        return hook;
    }

    /// <summary>
    /// Called before this promise is resolved to <c>target</c>. A promise can resolve to another promise, which forms a chain. This method
    /// stores the chain's new length in the chain's last hook, so that the length can be limited.
    /// </summary>
    /// <returns>The number of resolved promises of peers in the chain.</returns>
    public int Prolong(ClientHook target)
    {
        var count = _promisesBefore + (this is RemoteHook ? 1 : 0);
        for (; target.Resolution is { } next; target = next)
        {
            count += target is RemoteHook ? 1 : 0;
        }

        target._promisesBefore = Math.Max(target._promisesBefore, count);
        return count;
    }

    /// <summary>
    /// The first window with a failed call along the chain of resolved promises that starts at this hook; null if there is none.
    /// </summary>
    public StreamGate? FailedWindow
    {
        get
        {
            for (var hook = this; hook is not null; hook = hook.Resolution)
            {
                if (Volatile.Read(ref hook._stream) is { Error: not null } window)
                {
                    return window;
                }
            }

            return null;
        }
    }

    /// <summary>Clears <see cref="FailedWindow"/>.</summary>
    public void ResumeStream()
    {
        for (var hook = this; hook is not null; hook = hook.Resolution)
        {
            Volatile.Read(ref hook._stream)?.Resume();
        }
    }

    /// <summary>Records that a streaming call of this process has failed. Must not be called under a lock.</summary>
    public StreamFailure FailStream(long call, RpcException error)
    {
        while (true)
        {
            var known = Volatile.Read(ref _streamFailure);
            if (known is not null && known.TryInclude(call))
            {
                return known;
            }

            var failure = new StreamFailure(error, call);
            if (ReferenceEquals(Interlocked.CompareExchange(ref _streamFailure, failure, known), known))
            {
                new FailureHeir(failure).Follow(this);
                return failure;
            }
        }
    }

    /// <summary>Completes when all streaming calls made so far have been answered. Fails if one of them failed.</summary>
    public async Task WhenStreamIdleAsync(CancellationToken cancellationToken)
    {
        // Wait for every hook in the chain: calls made before a promise was resolved used that promise's window.
        for (var hook = this; hook is not null; hook = hook.Resolution)
        {
            if (Volatile.Read(ref hook._stream) is { } stream)
            {
                await stream.WhenIdleAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Creates the flow controller for <see cref="Stream"/>.</summary>
    protected virtual IFlowController NewFlowController() => new FixedWindow(Limits.WindowBytesMin);

    /// <summary>Frees the hook's resources after its last reference was released.</summary>
    protected abstract void LetGo();

    /// <summary>
    /// Calls <c>LetGo</c>, which may release another hook, and so on. If that recursion gets too deep, it continues on the thread pool.
    /// </summary>
    private void End()
    {
        if (!Nesting.TryEnter())
        {
            Guard.Unowned.Queue(static hook => hook.End(), this);
            return;
        }

        try
        {
            LetGo();
        }
        finally
        {
            Nesting.Leave();
        }
    }

    private StreamGate MakeStream(RemoteHook? earlier)
    {
        var isSameConnection = earlier is not null && this is RemoteHook remote && ReferenceEquals(remote.Link, earlier.Link);
        var made = isSameConnection ? earlier!._stream! : new StreamGate(NewFlowController());
        if (Interlocked.CompareExchange(ref _stream, made, null) is { } other)
        {
            return other;
        }

        if (isSameConnection)
        {
            made.AddHook();
        }

        return made;
    }

    /// <summary>
    /// Passes a stream's failure on from a promise to its target. A caller may send its chunks through the pipeline of an answer, and the
    /// closing call through the capability in that answer's results.
    /// </summary>
    private sealed class FailureHeir(StreamFailure failure) : ISettleListener
    {
        public void Follow(ClientHook hook)
        {
            for (; hook.Resolution is { } next; hook = next)
            {
                if (Volatile.Read(ref next._streamFailure) is not { IsSeen: false })
                {
                    Volatile.Write(ref next._streamFailure, failure);
                }
            }

            if (hook.IsUnsettled)
            {
                hook.WhenSettled(this);
            }
        }

        public void Settled(ClientHook hook)
        {
            if (hook.Resolution is not null)
            {
                Follow(hook);
            }
        }
    }
}
