using Wetware.Core;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A reference to an object in this process. A call starts on the thread that delivers it. If a streaming call to the object is running,
/// the call waits for its turn.
/// </summary>
internal sealed class LocalHook(ICapabilityServer server, object? set = null) : ClientHook
{
    private CallTurns? _turns;

    // One for all references together, and one for each call that runs or waits. Invariant: it never rises from zero again.
    private int _uses = 1;

    /// <summary>The {CapabilitySet{TServer}} that created the reference; null if none did.</summary>
    public object? Set => set;

    public ICapabilityServer Server => server;

    public override void Deliver(CallContext call)
    {
        if (Volatile.Read(ref _turns) is { } turns && turns.TryQueue(call))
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
    public CallTurns HoldCalls()
    {
        var turns = Volatile.Read(ref _turns) ?? MakeTurns();
        turns.Hold();
        return turns;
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
            CleanupFailures.Report(failure);
        }
    }

    /// <summary>Starts the call on an empty stack. Later calls wait for it, so that the order stays.</summary>
    private void Postpone(CallContext call)
    {
        var turns = HoldCalls();
        if (!turns.TryQueue(call))
        {
            // It was canceled, so that no handler will run.
            call.Run(this);
        }

        ThreadPool.UnsafeQueueUserWorkItem(static turns => turns.LetGo(), turns, preferLocal: false);
    }

    private CallTurns MakeTurns()
    {
        var made = new CallTurns(this);
        return Interlocked.CompareExchange(ref _turns, made, null) ?? made;
    }
}
