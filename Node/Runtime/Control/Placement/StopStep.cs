namespace Wetware.Host.Control.Placement;

/// <summary>What a node does next during its graceful stop.</summary>
internal enum StopStep
{
    /// <summary>The node keeps running, because one of its votes is moving to another member, or soon will.</summary>
    Wait,

    /// <summary>The node leaves for good and has no vote left. It asks for its removal from the cluster, and waits for that.</summary>
    AwaitRemoval,

    /// <summary>The node stops now, because waiting would change nothing.</summary>
    Stop,
}
