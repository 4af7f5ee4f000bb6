using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// Creates a capability whose target is decided later. Hand out <see cref="Capability"/> now. Calls to it wait until <see cref="Resolve"/>,
/// and keep their order. If the promise is disposed before that, the calls fail.
/// </summary>
public sealed class CapabilityPromise : IDisposable
{
    private readonly PromiseHook _hook = new();
    private int _decided;

    /// <summary>Creates an undecided promise.</summary>
    public CapabilityPromise() => Capability = new Capability(_hook.AddReference());

    /// <summary>
    /// The promised capability. The promise owns this reference. To keep it after the promise is disposed, call
    /// <see cref="Capability.AddRef"/>.
    /// </summary>
    public Capability Capability { get; }

    /// <summary>Sets the target. Only the first call of <c>Resolve</c> or <c>Reject</c> has an effect.</summary>
    /// <param name="capability">The target. The promise adds a reference.</param>
    /// <returns>False if the promise was already decided.</returns>
    public bool Resolve(Capability capability)
    {
        ArgumentNullException.ThrowIfNull(capability);
        return Decide(capability.ShareHook());
    }

    /// <summary>Breaks the promise: waiting and later calls fail with this error.</summary>
    /// <returns>False if the promise was already decided.</returns>
    public bool Reject(RpcException error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return Decide(new BrokenHook(error));
    }

    /// <summary>Releases the promise. Breaks it if it is undecided.</summary>
    public void Dispose()
    {
        Reject(new RpcException("the promise of a capability was disposed before it was resolved"));
        Capability.Dispose();
    }

    private bool Decide(ClientHook target)
    {
        if (Interlocked.Exchange(ref _decided, 1) != 0)
        {
            target.Release();
            return false;
        }

        _hook.Settle(target);
        _hook.Release();
        return true;
    }
}
