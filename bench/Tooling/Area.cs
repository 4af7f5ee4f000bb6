using System.CommandLine;

namespace Wetware.Tooling;

/// <summary>One subcommand of a tool such as <c>bench</c> or <c>fuzz</c>, which covers one subject.</summary>
/// <param name="Command">The subcommand, with its options and its action.</param>
/// <param name="Smoke">The arguments of short runs that check whether the area still works, one string for each run; may be empty.</param>
internal sealed record Area(Command Command, params string[] Smoke)
{
    /// <summary>The arguments of a full run.</summary>
    public string Full { get; init; } = "";

    /// <summary>
    /// Whether it runs in <see cref="OwnNetwork"/> where that is possible, so that it can cut nodes off from the network.
    /// </summary>
    public bool HasOwnNetwork { get; init; }

    /// <summary>Whether it runs in simulated time, so that it can share a busy host.</summary>
    public bool IsSimulated { get; init; }

    /// <summary>Whether its smoke runs get a new process, because earlier areas would disturb them.</summary>
    public bool HasOwnProcess { get; init; }
}
