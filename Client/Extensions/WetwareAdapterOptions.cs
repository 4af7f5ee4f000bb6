namespace Wetware.Extensions;

/// <summary>
/// How long the cache and the Data Protection key ring wait for the cluster, each up to an hour. Set them with <c>services.Configure</c>. A
/// call fails sooner if the Wetware client's own retry timeout is shorter.
/// </summary>
public sealed class WetwareAdapterOptions
{
    /// <summary>The timeout of each call of the cache; by default, 5 seconds.</summary>
    public TimeSpan CacheTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout of each read or write of the key ring; by default, 5 seconds. A host reads the key ring while it starts.
    /// </summary>
    public TimeSpan KeyRingTimeout { get; set; } = TimeSpan.FromSeconds(5);
}
