namespace Wetware.Host.Placement;

/// <summary>What a node does next during its graceful stop.</summary>
internal enum StopStep
{
    /// <summary>A vote is moving, or will.</summary>
    Wait,

    /// <summary>It has no vote left, and asks for its removal.</summary>
    AwaitRemoval,

    /// <summary>Waiting would change nothing.</summary>
    Stop,
}
