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

    // One for all references together, and one for each call that runs or waits. Invariant: it never rises from zero again.
    private int _uses = 1;

    /// <summary>The {CapabilitySet{TServer}} that created the reference; null if none did.</summary>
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

    /// <summary>Makes later calls wait until the caller releases them.</summary>
    public CallQueue HoldCalls()
    {
        var calls = Volatile.Read(ref _calls) ?? MakeQueue();
        calls.Hold();
        return calls;
    }

    /// <summary>Keeps the object alive for a call. That is no reference, so a stream's sender stops waiting without it.</summary>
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

    /// <summary>Starts the call on an empty stack. Later calls wait for it, so that the order stays.</summary>
    private void Postpone(CallContext call)
    {
        var calls = HoldCalls();
        if (!calls.TryQueue(call))
        {
            // It was canceled, so that no handler will run.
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
