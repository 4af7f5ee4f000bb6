namespace Wetware.Cli.Locks;

/// <summary>What happens to the processes that the command of <c>ww lock</c> leaves behind when it ends.</summary>
internal enum Leftovers
{
    /// <summary>The lock stays held until they have ended.</summary>
    Wait,

    /// <summary>They are asked to end, and then killed.</summary>
    Stop,

    /// <summary>They run on without the lock.</summary>
    Leave,
}
