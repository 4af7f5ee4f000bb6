using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// A boundary around a group of objects. Every capability that crosses it in parameters or results is wrapped, so that calls through it
/// obey one policy. A capability that crosses back is unwrapped. A policy that rejects every call revokes everything that ever crossed.
/// </summary>
public sealed class Membrane
{
    private readonly IMembranePolicy? _policy;
    private readonly CallInterceptor? _interceptor;

    /// <summary>Creates a membrane that checks calls.</summary>
    /// <param name="policy">The policy. It is asked about every call that crosses, by several threads at the same time.</param>
    public Membrane(IMembranePolicy policy) => _policy = policy ?? throw new ArgumentNullException(nameof(policy));

    /// <summary>Creates a membrane that passes the calls to the objects inside through an interceptor.</summary>
    public Membrane(CallInterceptor interceptor) => _interceptor = interceptor ?? throw new ArgumentNullException(nameof(interceptor));

    /// <summary>Creates a reference to an object inside, for use outside.</summary>
    /// <param name="inside">The reference to wrap. It stays valid, and you must still dispose it.</param>
    public Capability ToOutside(Capability inside) => Cross(inside, outward: true);

    /// <summary>Creates a reference to an object outside, for use inside.</summary>
    /// <param name="outside">The reference to wrap. It stays valid, and you must still dispose it.</param>
    public Capability ToInside(Capability outside) => Cross(outside, outward: false);

    private Capability Cross(Capability capability, bool outward)
    {
        ArgumentNullException.ThrowIfNull(capability);
        if (capability.IsNull)
        {
            return Capability.Null();
        }

        return
            capability.TryGetServer<Wrapper>(out var wrapper) && ReferenceEquals(wrapper.Membrane, this) && wrapper.FacesOutside != outward
            ? wrapper.Target.AddRef()
            : Capability.Serve(new Wrapper(this, capability.AddRef(), outward));
    }

    private void CrossAll(CapabilityTable table, bool outward)
    {
        for (uint i = 0; i < table.Count; i++)
        {
            if (table[i] is Capability capability)
            {
                table.Replace(i, Cross(capability, outward));
            }
        }
    }

    private sealed class Wrapper(Membrane membrane, Capability target, bool facesOutside) : IForwarder, IPeerLossListener, IDisposable
    {
        // Completes when all earlier calls have passed the interceptor or were refused by it.
        private Task _passed = Task.CompletedTask;

        public Membrane Membrane => membrane;

        public Capability Target => target;

        public bool FacesOutside => facesOutside;

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            membrane.Check(facesOutside, interfaceId, methodId);
            return facesOutside && membrane._interceptor is { } interceptor ? InterceptAsync(interceptor, call) : ForwardAsync(call);
        }

        private async ValueTask InterceptAsync(CallInterceptor interceptor, CallContext call)
        {
            call.IsKept = true;
            var passed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var earlier = Interlocked.Exchange(ref _passed, passed.Task);
            Task? next = null;
            try
            {
                await interceptor(call, () =>
                        new(
                            next = next is null
                                ? NextAsync()
                                : throw new InvalidOperationException("an interceptor can call next only once")
                        )
                    )
                    .ConfigureAwait(false);
            }
            finally
            {
                // The call is pooled, so it must not end while the target can still write its results.
                if (next is { IsCompleted: false })
                {
                    call.Cancel();
                }

                await Task.WhenAny(next ??= earlier).ConfigureAwait(false);
                passed.TrySetResult();
            }

            async Task NextAsync()
            {
                await earlier.ConfigureAwait(false);
                var forwarded = ForwardAsync(call);
                passed.SetResult();
                await forwarded.ConfigureAwait(false);
            }
        }

        private async ValueTask ForwardAsync(CallContext call)
        {
            var request = target.NewRequest(call.InterfaceId, call.MethodId);
            request.Continue(call);
            request.Params.Set(call.Parameters);
            membrane.CrossAll(request.Params.Message.Capabilities, outward: !facesOutside);
            call.ReleaseParams();
            using var answer = request.Send(call.Cancellation);
            await answer.ConfigureAwait(false);
            call.Results.Set(answer.Results);
            membrane.CrossAll(call.Results.Message.Capabilities, outward: facesOutside);
        }

        public ClientHook PeerLost(CloseReason reason) => target.Hook;

        public void Dispose() => target.Dispose();
    }

    private void Check(bool inbound, ulong interfaceId, ushort methodId)
    {
        if (inbound)
        {
            _policy?.Inbound(interfaceId, methodId);
        }
        else
        {
            _policy?.Outbound(interfaceId, methodId);
        }
    }
}
