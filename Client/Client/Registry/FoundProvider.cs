using Wetware.Core;

namespace Wetware.Client;

/// <summary>A provider of a service. Disposing it releases the location's capability.</summary>
/// <param name="Location">The location of the service, as published by the provider.</param>
/// <param name="Node">The node that lists the provider. The queried node has verified the identity of that node.</param>
/// <param name="Account">The account with which the provider logged in to that node.</param>
public sealed record FoundProvider(ServiceLocation Location, PeerId Node, PeerId Account) : IDisposable
{
    /// <summary>Releases the capability.</summary>
    public void Dispose() => Location.Capability?.Dispose();
}
