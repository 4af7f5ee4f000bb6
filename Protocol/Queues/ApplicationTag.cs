using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>The number that stands for the application of a consumer in each of its leases.</summary>
internal static class ApplicationTag
{
    /// <summary>A consumer that is no part of a .NET host, or that an earlier release runs.</summary>
    public const uint Anonymous = 0;

    /// <summary>Whoever has consumed a queue before the cluster recorded that.</summary>
    public const uint Earlier = 1;

    /// <param name="name">The application's name in UTF-8; empty if it has none.</param>
    public static uint Of(ReadOnlySpan<byte> name) => name.IsEmpty ? Anonymous : Math.Max(Earlier + 1, Crc32C.Of(name));
}
