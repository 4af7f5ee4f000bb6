using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A reference to an object in this process. A call starts on the thread that delivers it. If a streaming call to the object is running,
/// the call waits for its turn.
/// </summary>
internal sealed class LocalHook(ICapabilityServer server, object? set = null) : ClientHook
{
    private CallQueue? _calls;

    // The use count: one for all references together, plus one for each running or waiting call. Invariant: once zero, it stays zero.
    private int _uses = 1;

    /// <summary>The <c>CapabilitySet</c> that created the reference; null if none did.</summary>
    public object? Set => set;

    public ICapabilityServer Server => server;

    public override void Deliver(CallContext call)
    {
        if (Volatile.Read(ref _calls) is { } calls && calls.TryQueue(call))
        {
            return;
        }

        if (!Nesting.TryEnter())
        {
            Postpone(call);
            return;
        }

        try
        {
            call.Run(this);
        }
        finally
        {
            Nesting.Leave();
        }
    }

    /// <summary>Makes later calls wait until the caller calls <c>LetGo</c> on the returned queue.</summary>
    public CallQueue HoldCalls()
    {
        var calls = Volatile.Read(ref _calls) ?? MakeQueue();
        calls.Hold();
        return calls;
    }

    /// <summary>
    /// Keeps the object alive for one call. Uses are counted separately from references, so that the last reference can be released during
    /// a call. That release must not be delayed, because it wakes a sender of streaming calls that waits for room in the flow-control
    /// window.
    /// </summary>
    public void AddUse() => Invariant.Check(Interlocked.Increment(ref _uses) > 1);

    /// <summary>Undoes <see cref="AddUse"/>. Must not be called under a lock.</summary>
    public void EndUse()
    {
        if (Interlocked.Decrement(ref _uses) == 0)
        {
            _ = DisposeServerAsync();
        }
    }

    protected override void LetGo() => EndUse();

    private async Task DisposeServerAsync()
    {
        try
        {
            if (server is IDisposable disposable)
            {
                disposable.Dispose();
            }
            else if (server is IAsyncDisposable asyncDisposable)
            {
                await asyncDisposable.DisposeAsync().ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            Guard.Report(failure);
        }
    }

    /// <summary>Starts the call from the thread pool, on a fresh stack. Later calls wait for it, so that the order is preserved.</summary>
    private void Postpone(CallContext call)
    {
        var calls = HoldCalls();
        if (!calls.TryQueue(call))
        {
            // The call was canceled, so no handler will run, and it can be completed on this stack.
            call.Run(this);
        }

        Guard.Unowned.Queue(static calls => calls.LetGo(), calls);
    }

    private CallQueue MakeQueue()
    {
        var made = new CallQueue(this);
        return Interlocked.CompareExchange(ref _calls, made, null) ?? made;
    }
}
