using System.Diagnostics.CodeAnalysis;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// Creates references to objects of one type, and finds the object when such a reference comes back as a parameter. Only the set that
/// created a reference can return its object, and references cannot be forged.
/// </summary>
/// <typeparam name="TServer">The kind of object.</typeparam>
public sealed class CapabilitySet<TServer>
    where TServer : class, ICapabilityServer
{
    /// <summary>Creates a reference to an object.</summary>
    /// <param name="server">The object. It is disposed with the last reference, if it is disposable.</param>
    public Capability Add(TServer server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return new Capability(new LocalHook(server, this));
    }

    /// <summary>Finds the object behind a reference. Returns false if another set created the reference, or if it is unresolved.</summary>
    public bool TryGet(Capability capability, [NotNullWhen(true)] out TServer? server)
    {
        ArgumentNullException.ThrowIfNull(capability);
        server = capability.Hook.Innermost() is LocalHook local && ReferenceEquals(local.Set, this) ? (TServer)local.Server : null;
        return server is not null;
    }

    /// <summary>Waits until the reference is resolved and returns its object; null if another set created the reference.</summary>
    public async Task<TServer?> GetAsync(Capability capability)
    {
        ArgumentNullException.ThrowIfNull(capability);
        await capability.WhenSettledAsync().ConfigureAwait(false);
        return TryGet(capability, out var server) ? server : null;
    }
}
