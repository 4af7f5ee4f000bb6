using Wetware.Core;

namespace Wetware.Orleans;

/// <summary>
/// Where the providers keep their data, and how long they wait for the cluster. Silos and their clients need the same prefix and group.
/// </summary>
public sealed class WetwareOrleansOptions
{
    /// <summary>
    /// The prefix of all replicated keys of the providers, which nothing else may use: 1 to 128 bytes. The default is "orleans/".
    /// </summary>
    public string Prefix { get; set; } = "orleans/";

    /// <summary>The placement group (shard) of the keys. The default is group 1.</summary>
    public GroupId Group { get; set; }

    /// <summary>The timeout of an operation, at most an hour. The default of 15 s is half the response timeout of Orleans.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(15);
}
