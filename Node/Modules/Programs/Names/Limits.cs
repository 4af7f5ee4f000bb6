namespace Wetware.Host.Services.Names;

/// <summary>The limits of the registry of processes.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum size in bytes of a name or an environment (a namespace for names), so that both fit a key. Longer ones are refused.
    /// </summary>
    public const int NameBytesMax = 255;

    /// <summary>
    /// The maximum number of names in the cluster, because nodes read all of them when a named process ends. Further ones are refused.
    /// </summary>
    public const int NamesMax = 16_384;

    /// <summary>
    /// The maximum number of names in one environment, which leaves room for other environments. Further names are refused.
    /// </summary>
    public const int EnvironmentNamesMax = NamesMax / 4 * 3;

    /// <summary>
    /// Milliseconds for which the names of a node's processes stay valid after the node last renewed them. This is longer than an election.
    /// Afterwards, other processes can take the names.
    /// </summary>
    public const int LeaseMilliseconds = 5_000;

    /// <summary>
    /// The most names that one command removes. A conflict over one name fails the command, and so delays only this many.
    /// </summary>
    public const int SweepCountMax = 256;
}
