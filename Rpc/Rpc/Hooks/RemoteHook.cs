using Wetware.Core;
using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A remote capability: an import (a capability that the peer exports), or a capability in results that have not arrived. When the peer
/// resolves a promise, later calls take the new route. The mutable state is guarded by the connection's lock.
/// </summary>
internal abstract class RemoteHook(ILink link) : ClientHook
{
    private ClientHook? _redirect;
    private List<ISettleListener>? _listeners;

    /// <summary>The connection that it belongs to.</summary>
    public ILink Link => link;

    public override ClientHook? Resolution => Volatile.Read(ref _redirect);

    public override RpcException? Error => Volatile.Read(ref _redirect)?.Error;

    /// <summary>
    /// Whether a call was sent to the peer through this hook. If so, a new route may need an embargo, which holds back new calls until the
    /// earlier ones have arrived.
    /// </summary>
    public bool HasBeenCalled { get; set; }

    /// <summary>The bytes of the unanswered streaming calls that were sent through this hook, as the peer counts them.</summary>
    public long StreamBytes { get; set; }

    public override void Deliver(CallContext call) => link.Deliver(this, call);

    public override void Pass(IOrderMark mark) => link.Pass(this, mark);

    public override void WhenSettled(ISettleListener listener)
    {
        if (!link.AddListener(this, listener))
        {
            listener.Settled(this);
        }
    }

    /// <summary>Sets the new route. Runs once, under the connection's lock.</summary>
    /// <param name="target">The new target. The hook takes over one reference.</param>
    public void Redirect(ClientHook target)
    {
        Invariant.Check(_redirect is null && !ReferenceEquals(target, this));
        Volatile.Write(ref _redirect, target);
    }

    /// <summary>Adds a listener for the resolution. Runs under the connection's lock.</summary>
    public void AddListener(ISettleListener listener) => (_listeners ??= []).Add(listener);

    /// <summary>Notifies the listeners. Must not run under a lock.</summary>
    public void Announce()
    {
        if (Interlocked.Exchange(ref _listeners, null) is not { } listeners)
        {
            return;
        }

        foreach (var listener in listeners)
        {
            listener.Settled(this);
        }
    }

    protected override void LetGo()
    {
        link.LetGo(this);
        Resolution?.Release();
    }

    protected override IFlowController NewFlowController() => link.NewFlowController();
}
