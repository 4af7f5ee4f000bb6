using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A reference to a target that is not known yet. Calls wait in a queue and are forwarded in order when the target is known. Calls that
/// arrive while the queue drains wait behind the queued ones, which keeps Cap'n Proto's call order (E-order). The resolution is published
/// only after the queue has drained, because a caller that knew it earlier could call the target directly and overtake the queue.
/// Invariant: while there is no resolution, every call goes through the queue.
/// </summary>
internal sealed class PromiseHook : ClientHook
{
    private readonly Lock _gate = new();
    private LinkedList<object>? _waiting;
    private List<ISettleListener>? _listeners;
    private ClientHook? _target;
    private ClientHook? _resolution;

    public override ClientHook? Resolution => Volatile.Read(ref _resolution);

    public override bool IsUnsettled => Resolution is null;

    public override RpcException? Error => Resolution?.Innermost().Error;

    public override void Deliver(CallContext call) => Enqueued(call)?.Deliver(call);

    /// <summary>Ends a call as canceled, if it waits here.</summary>
    public bool TryCancel(CallContext call)
    {
        lock (_gate)
        {
            if (_waiting?.Remove(call) != true)
            {
                return false;
            }
        }

        call.Cancel();
        call.Fail(RpcException.Canceled());
        return true;
    }

    public override void Pass(IOrderMark mark) => Enqueued(mark)?.Pass(mark);

    public override void WhenSettled(ISettleListener listener)
    {
        lock (_gate)
        {
            if (_resolution is null)
            {
                (_listeners ??= []).Add(listener);
                return;
            }
        }

        listener.Settled(this);
    }

    /// <summary>Resolves the promise. Only the first call has an effect.</summary>
    /// <param name="target">The target. The promise takes over one reference.</param>
    /// <returns>False if the promise had already been resolved.</returns>
    public bool Settle(ClientHook target)
    {
        if (LeadsHere(target))
        {
            target.Release();
            target = new BrokenHook(new RpcException("a promise was resolved to itself"));
        }

        Prolong(target);
        bool isFirst;
        lock (_gate)
        {
            isFirst = _target is null;
            if (isFirst)
            {
                Volatile.Write(ref _target, target);
            }
        }

        if (!isFirst)
        {
            target.Release();
            return false;
        }

        if (target is BrokenHook)
        {
            Break(target);
        }
        else
        {
            Announce(target);
        }

        return true;
    }

    protected override void LetGo()
    {
        // The queue is empty once the last reference is gone, because each queued call holds a reference to this promise. Mark an
        // unresolved promise as broken, so that a later attempt to resolve it releases its target instead of storing it.
        ClientHook? target;
        lock (_gate)
        {
            target = _target;
            _target ??= new BrokenHook(RpcException.Disconnected("the promise was released before it was resolved"));
        }

        target?.Release();
    }

    // Each call that fails here breaks the promises for its own results, recursively, along a pipeline of any length. Failing calls have no
    // order to preserve, so the thread pool can continue when the stack gets deep.
    private void Break(ClientHook target)
    {
        if (Nesting.TryEnter())
        {
            try
            {
                Announce(target);
            }
            finally
            {
                Nesting.Leave();
            }
        }
        else
        {
            Guard.Unowned.Queue(
                static state =>
                {
                    state.Promise.Announce(state.Target);
                    state.Held?.Release();
                },
                (Promise: this, Target: target, Held: TryAddReference() ? this : null)
            );
        }
    }

    private void Announce(ClientHook target)
    {
        if (Drain(target) is { } listeners)
        {
            foreach (var listener in listeners)
            {
                listener.Settled(this);
            }
        }
    }

    private bool LeadsHere(ClientHook target)
    {
        for (var hook = target; hook is not null; hook = hook is PromiseHook promise ? Volatile.Read(ref promise._target) : hook.Resolution)
        {
            if (ReferenceEquals(hook, this))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Queues an item at the first unresolved promise of the chain. It does not recurse, because a long chain could overflow the stack.
    /// </summary>
    /// <returns>The target at the end of the chain, if all promises are resolved.</returns>
    private ClientHook? Enqueued(object item)
    {
        ClientHook? hook = this;
        while (hook is PromiseHook promise)
        {
            (item as OutgoingCall)?.Promise = promise;
            hook = promise.EnqueuedHere(item);
        }

        return hook;
    }

    private ClientHook? EnqueuedHere(object item)
    {
        lock (_gate)
        {
            if (_resolution is not null)
            {
                return _resolution;
            }

            (_waiting ??= new LinkedList<object>()).AddLast(item);
            return null;
        }
    }

    // Forwards the queue, then publishes the resolution. Returns the listeners, if there are any.
    private List<ISettleListener>? Drain(ClientHook target)
    {
        while (true)
        {
            object item;
            lock (_gate)
            {
                if (_waiting?.First is not { } first)
                {
                    Volatile.Write(ref _resolution, target);
                    var listeners = _listeners;
                    _listeners = null;
                    return listeners;
                }

                item = first.Value;
                _waiting.RemoveFirst();
            }

            if (item is CallContext call)
            {
                target.Deliver(call);
            }
            else
            {
                target.Pass((IOrderMark)item);
            }
        }
    }
}
