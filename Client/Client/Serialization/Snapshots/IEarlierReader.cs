namespace Wetware.Client.Serialization.Snapshots;

/// <summary>The way in which a replica of an earlier release loads a snapshot.</summary>
internal interface IEarlierReader
{
    /// <summary>Returns what that replica would lose of a state.</summary>
    IEnumerable<Loss> FindLosses(Shape shape, object? state, Stream json, bool isGraph);
}
