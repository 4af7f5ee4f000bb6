using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// A reference that can be revoked. After <see cref="Revoke"/>, new calls fail. Calls that were already forwarded continue. Capabilities in
/// their results are not revoked; use a <see cref="Membrane"/> for that.
/// </summary>
public sealed class RevocableCapability : IDisposable
{
    private readonly Relay _relay;

    /// <summary>Wraps a reference.</summary>
    /// <param name="target">The target. A reference to it is kept until the revocation.</param>
    public RevocableCapability(Capability target)
    {
        ArgumentNullException.ThrowIfNull(target);
        _relay = new Relay(target.AddRef());
        Capability = Capability.Serve(_relay);
    }

    /// <summary>
    /// The capability to hand out. This object owns the reference. To keep it longer, call <see cref="Capability.AddRef"/>.
    /// </summary>
    public Capability Capability { get; }

    /// <summary>Revokes the capability for all holders. Calling it again has no effect.</summary>
    public void Revoke(string reason = "the capability was revoked") => _relay.Revoke(new RpcException(reason));

    /// <summary>Revokes the capability and releases it.</summary>
    public void Dispose()
    {
        Revoke();
        Capability.Dispose();
    }

    private sealed class Relay(Capability target) : IForwarder, IDisposable
    {
        private RpcException? _revoked;

        public void Revoke(RpcException reason)
        {
            if (Interlocked.CompareExchange(ref _revoked, reason, null) is null)
            {
                target.Dispose();
            }
        }

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            if (Volatile.Read(ref _revoked) is { } revoked)
            {
                return ValueTask.FromException(revoked.Copy());
            }

            var request = target.NewRequest(interfaceId, methodId);
            request.Continue(call);
            request.Params.Set(call.Parameters);
            call.ReleaseParams();
            call.TailCall(in request);
            return default;
        }

        public void Dispose() => target.Dispose();
    }
}
