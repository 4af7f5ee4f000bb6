namespace Wetware.Rpc.Hooks;

/// <summary>
/// A resolved reference that forwards each call to another one. It hides the target's type, so that an import that came back from its peer
/// is not treated as a plain import.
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
