using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>
/// Names what the three numeric fields (account, session and number) of a <see cref="MachineRequest"/> hold in each kind of request that
/// reuses them.
/// </summary>
internal static class MachineRequestFields
{
    /// <summary>In a tick, a switch or a checkpoint: the cluster level that its proposer knew; 0 if it names none.</summary>
    public static uint Level(this in MachineRequest request) => request.Account;

    /// <summary>Sets <see cref="Level"/>.</summary>
    public static MachineRequest WithLevel(this in MachineRequest request, uint level) => request with { Account = level };

    /// <summary>In a switch: the version to which the machine switches.</summary>
    public static ulong Version(this in MachineRequest request) => request.Number;

    /// <summary>In a change of the date: what the members' system clocks show, in Unix milliseconds.</summary>
    public static ulong Date(this in MachineRequest request) => request.Number;

    /// <summary>In a request for a session: the random number that makes the session's id hard to guess.</summary>
    public static ulong Secret(this in MachineRequest request) => request.Number;

    /// <summary>In a confirmation of published messages: the number of the first one that has not been passed on to its queue.</summary>
    public static ulong FirstUnpublished(this in MachineRequest request) => request.Number;

    /// <summary>In a comparison or a report: the entry at which the sender took its digest (the hash of its state).</summary>
    public static LogIndex ComparedIndex(this in MachineRequest request) => new(request.Session);

    /// <summary>In a comparison: the proposer's digest.</summary>
    public static ulong Digest(this in MachineRequest request) => request.Number;

    /// <summary>In a checkpoint: the number of voters that will report.</summary>
    public static ulong VoterCount(this in MachineRequest request) => request.Number;

    /// <summary>In a report: the voter that sends it.</summary>
    public static NodeId Voter(this in MachineRequest request) => new(request.Number);
}
