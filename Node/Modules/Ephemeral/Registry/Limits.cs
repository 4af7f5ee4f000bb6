namespace Wetware.Host.Services.Registry;

/// <summary>The limits of the registry, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>The maximum size in bytes of the name of a service, as for a topic.</summary>
    public const int ServiceBytesMax = 255;

    /// <summary>
    /// The maximum size in bytes of one location of a service, including its overhead: enough for a few addresses and labels.
    /// </summary>
    public const long LocationBytesMax = 16 << 10;

    /// <summary>The maximum number of locations that one node lists, which are in memory. Further ones are refused.</summary>
    public const int ProvidersMax = 16_384;

    /// <summary>
    /// The maximum size in bytes of all locations that one node lists. They all fit in one RPC answer, which is needed if they all belong
    /// to one service.
    /// </summary>
    public const long ProvidersBytesMax = 8L << 20;

    /// <summary>
    /// The maximum number of locations that one session lists, so that one user leaves room for others. Further ones are refused.
    /// </summary>
    public const int SessionProvidersMax = 1_024;

    /// <summary>
    /// The maximum number of nodes that are asked at the same time for the providers of a service. It limits the load of a search in a
    /// large cluster.
    /// </summary>
    public const int FindNodesMax = 16;
}
