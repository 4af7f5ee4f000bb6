namespace Wetware.Client.Serialization.Snapshots;

/// <summary>The way in which a replica of an earlier release loads a snapshot.</summary>
internal interface IEarlierReader
{
    /// <summary>Returns what that replica would lose of a state; null if nothing.</summary>
    Loss? FindLoss(Shape shape, object? state, Stream json, bool isGraph);
}
