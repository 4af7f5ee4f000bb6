using System.CommandLine;

namespace Wetware.Tooling;

/// <summary>A subject of a tool: a subcommand with its options.</summary>
/// <param name="Command">The subcommand, with its options and its action.</param>
/// <param name="Smoke">The arguments of short runs that check whether the area still works, one per line; may be empty.</param>
internal sealed record Area(Command Command, params string[] Smoke)
{
    /// <summary>The arguments of a full run.</summary>
    public string Full { get; init; } = "";

    /// <summary>Whether it runs in <see cref="OwnNetwork"/> where that is possible, so that it can cut machines off.</summary>
    public bool HasOwnNetwork { get; init; }

    /// <summary>Whether it runs in simulated time, so that it can share a busy machine.</summary>
    public bool IsSimulated { get; init; }
}
