using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// A registry in which providers publish the locations of their services by name. A provider is listed by the node that it is connected to,
/// and can be found through every node. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node refuses the
/// call or is lost.
/// </summary>
public sealed class RegistryClient
{
    private readonly Func<Registry.Client> _registry;

    /// <param name="registry">Returns the registry of the node to which the session is connected at that moment.</param>
    internal RegistryClient(Func<Registry.Client> registry) => _registry = registry;

    /// <summary>Publishes the location of a service. When this method returns, the service can be found.</summary>
    /// <param name="location">The location.</param>
    /// <param name="ttl">
    /// How long the service is listed unless the registration is renewed, at most 49 days; null for as long as the registration exists.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The registration. Dispose it to remove the service.</returns>
    public Task<ServiceRegistration> ProvideAsync(
        ServiceLocation location,
        TimeSpan? ttl = null,
        CancellationToken cancellationToken = default
    ) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentNullException.ThrowIfNull(location);
                var request = _registry().ProvideRequest();
                location.Write(request.Params.InitLocation());
                request.Params.Ttl = Milliseconds(ttl);
                using var answer = request.Send(cancellationToken);
                return new ServiceRegistration((await answer.ConfigureAwait(false)).Registration.AddRef());
            },
            cancellationToken
        );

    /// <summary>Starts a search for the providers of a service on all nodes.</summary>
    /// <param name="service">The name of the service: 1 to 255 bytes without control characters.</param>
    public ProviderSearch Find(string service)
    {
        ArgumentNullException.ThrowIfNull(service);
        return new ProviderSearch(_registry(), service);
    }

    internal static uint Milliseconds(TimeSpan? ttl)
    {
        if (ttl is not { } some)
        {
            return 0;
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(some, TimeSpan.FromMilliseconds(1), nameof(ttl));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(some.TotalMilliseconds, uint.MaxValue, nameof(ttl));
        return (uint)some.TotalMilliseconds;
    }
}
