using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// A published service. The entry ends when this object is disposed, when its connection or node ends, or when its time to live expires.
/// Safe for concurrent use.
/// </summary>
public sealed class ServiceRegistration : IDisposable
{
    private readonly Registry.Registration.Client _registration;

    internal ServiceRegistration(Registry.Registration.Client registration) => _registration = registration;

    /// <summary>Restarts the entry's time to live.</summary>
    /// <param name="ttl">Null for no limit.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">The entry has already ended, or the node was lost.</exception>
    public Task RenewAsync(TimeSpan? ttl, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _registration.Renew(RegistryClient.Milliseconds(ttl), cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Removes the entry.</summary>
    public void Dispose() => _registration.Dispose();
}
