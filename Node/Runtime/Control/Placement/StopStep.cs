namespace Wetware.Host.Control.Placement;

/// <summary>What a node does next during its graceful stop.</summary>
internal enum StopStep
{
    /// <summary>The node keeps running, because one of its votes is moving to another member, or soon will.</summary>
    Wait,

    /// <summary>It has no vote left, and asks for its removal.</summary>
    AwaitRemoval,

    /// <summary>The node stops now, because waiting would change nothing.</summary>
    Stop,
}
