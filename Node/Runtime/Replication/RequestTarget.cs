namespace Wetware.Host.Replication;

/// <summary>The two parts of a group's replicated state, which share its log.</summary>
internal enum RequestTarget
{
    /// <summary>The queue state (queues and keys), which every group has.</summary>
    BuiltIn,

    /// <summary>The state machine that an application has registered, if the group has one.</summary>
    Application,
}
