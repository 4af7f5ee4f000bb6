namespace Wetware.Bench.StateMachines;

/// <summary>One of three processes that replicate a state machine.</summary>
internal interface IMember : IAsyncDisposable
{
    /// <summary>The commands after which its log has stopped growing, beyond those that fill the log's cache.</summary>
    int CommandsUntilSteady => 0;

    /// <summary>Completes when this member leads a cluster of all three members. On a follower, it may never complete.</summary>
    Task LeadAsync();

    /// <summary>Returns a function with which one caller executes a command, and waits until it is committed and applied.</summary>
    Func<ValueTask> NewCaller(byte[] command);

    /// <summary>A count that each applied command raises by one.</summary>
    Task<long> CountAsync();
}
