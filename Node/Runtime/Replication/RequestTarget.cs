namespace Wetware.Host.Replication;

/// <summary>The state machines that share the log of a group.</summary>
internal enum RequestTarget
{
    /// <summary>The machine for queues and keys, which every group has.</summary>
    BuiltIn,

    /// <summary>The state machine that an application has registered, if the group has one.</summary>
    Application,
}
