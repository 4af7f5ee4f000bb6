namespace Wetware.Rpc.Hooks;

/// <summary>
/// A resolved reference that forwards each call to its target, and hides the target's type. It is used when the peer names an export of
/// this side that itself leads back to a capability of the peer. Calls to that export take a detour through this process, so it must not be
/// mistaken for a capability that was imported directly.
/// </summary>
/// <param name="target">The target. The hook takes over one reference.</param>
internal sealed class DetourHook(ClientHook target) : ClientHook
{
    public override ClientHook Resolution => target;

    public override RpcException? Error => target.Error;

    public override void Deliver(CallContext call) => target.Deliver(call);

    public override void Pass(IOrderMark mark) => target.Pass(mark);

    protected override void LetGo() => target.Release();
}
