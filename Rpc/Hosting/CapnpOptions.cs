using Wetware.Rpc;

namespace Wetware.Hosting;

/// <summary>The options that servers and clients share.</summary>
public abstract class CapnpOptions
{
    /// <summary>
    /// The options of each connection. By default, a connection ends if its peer sends nothing for 30 seconds while calls wait for that
    /// peer.
    /// </summary>
    public RpcOptions Connection { get; set; } = RpcOptions.Default;

    /// <summary>The interceptors that wrap each call to the server's objects. The first is the outermost.</summary>
    public IList<CallInterceptor> Interceptors { get; } = [];

    /// <summary>Wraps a reference in the interceptors. Takes ownership of the reference, and the caller owns the result.</summary>
    internal Capability Intercept(Capability target)
    {
        foreach (var interceptor in Interceptors.Reverse())
        {
            using var inner = target;
            target = new Membrane(interceptor).ToOutside(inner);
        }

        return target;
    }
}
