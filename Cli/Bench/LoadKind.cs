namespace Wetware.Cli.Bench;

/// <summary>What one operation of <c>ww bench</c> is.</summary>
internal enum LoadKind
{
    /// <summary>A publish, until a majority has stored it.</summary>
    Publish,

    /// <summary>A publish, until a handler on another connection has the message.</summary>
    EndToEnd,

    /// <summary>A put or a linearizable get.</summary>
    Keys,
}
