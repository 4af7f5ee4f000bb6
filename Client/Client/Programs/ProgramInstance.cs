using Wetware.Core;

namespace Wetware.Client;

/// <summary>One instance of a detached program (a program that the cluster keeps running), as its node has last reported it.</summary>
public sealed record ProgramInstance
{
    /// <summary>The index of the instance, from 0 to <see cref="ProgramSpec.Count"/> - 1; 0 if that count is 0.</summary>
    public int Index { get; init; }

    /// <summary>Its current or last node; none if it has had none.</summary>
    public PeerId Node { get; init; }

    /// <summary>Its state.</summary>
    public ProgramState State { get; init; }

    /// <summary>Why it does not run, or how its previous run has ended. The text is meant for people, not for parsing.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Its current or last process.</summary>
    public ProcessAddress Process { get; init; }

    /// <summary>
    /// The fencing token of the instance's lock, which is greater than that of each earlier holder; 0 if <c>ProgramSpec.Count</c> is 0,
    /// because the instances then have no locks.
    /// </summary>
    public ulong FencingToken { get; init; }

    /// <summary>The number of restarts since the program was last updated.</summary>
    public int Restarts { get; init; }

    /// <summary>When its node has last started it, or has seen it end.</summary>
    public DateTimeOffset Since { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Whether its private folder has refused the last write that needed room.</summary>
    public bool IsFolderFull { get; init; }

    /// <summary>The revision of the specification that it runs.</summary>
    internal ulong Revision { get; init; }

    /// <summary>The number of consecutive short runs and failed starts.</summary>
    internal int Failures { get; init; }

    /// <summary>Whether its last run ended in any other way than an exit with code 0. A long run clears it.</summary>
    internal bool HasFailed { get; init; }

    /// <summary>Whether it is pending because no node that may run it is up.</summary>
    internal bool HasNoNode { get; init; }

    internal bool IsFinished => State is ProgramState.Completed or ProgramState.Failed;
}
