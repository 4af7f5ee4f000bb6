using Wetware.Client;
using Wetware.Core;
using Wetware.Membership.Routing;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// A snapshot for detached programs: the nodes, the reported states of instances, and the holders of their locks at one moment. Immutable.
/// </summary>
internal sealed class ProgramSurvey(
    PeerId self,
    RoutingSnapshot nodes,
    HashSet<PeerId> lean,
    IReadOnlySet<string> leaving,
    Dictionary<string, (ProgramInstance State, ulong Revision)> states,
    Dictionary<string, PeerId> holders
)
{
    public int NodeCount => nodes.Count;

    public IReadOnlyDictionary<string, (ProgramInstance State, ulong Revision)> States => states;

    /// <summary>Whether an operator has drained or removed the given node.</summary>
    public bool IsLeaving(PeerId node) => leaving.Count > 0 && leaving.Contains(NodeName.Of(node));

    /// <summary>
    /// Whether a node has the data of another cluster, such as the old cluster from before a recovery. Such a node takes part in gossip,
    /// but starts none of this cluster's programs.
    /// </summary>
    public bool IsForeign(PeerId node) =>
        node != self
        && nodes.TryGet(self, out var own)
        && nodes.TryGet(node, out var other)
        && (own.Profile.Lineage ?? Lineage.None).To(other.Profile.Lineage ?? Lineage.None) != Kinship.Same;

    /// <summary>
    /// The known nodes on which a program may run. For a program with a fixed count of instances, drained and removed nodes are left out,
    /// unless there is no other node or the program has private folders.
    /// </summary>
    public List<PeerId> NodesOf(StoredProgram program)
    {
        var found = new List<PeerId>();
        foreach (ref readonly var record in nodes.Select(program.Query))
        {
            if ((program.Node.IsNone || program.Node == record.Peer) && !lean.Contains(record.Peer) && !IsForeign(record.Peer))
            {
                found.Add(record.Peer);
            }
        }

        if (program.Spec is { Count: > 0, FolderBytes: 0 } && !found.TrueForAll(IsLeaving))
        {
            found.RemoveAll(IsLeaving);
        }

        return found;
    }

    /// <summary>The instances that a program should have: at least one.</summary>
    public IEnumerable<Slot> SlotsOf(StoredProgram program) =>
        program.Spec.Count > 0
            ? Enumerable.Range(0, program.Spec.Count).Select(index => new Slot(program, index, PeerId.None))
            : NodesOf(program).DefaultIfEmpty(program.Node).Select(node => new Slot(program, 0, node));

    /// <summary>
    /// The state that was last reported for an instance, even under an earlier specification, and the revision of its key.
    /// </summary>
    public (ProgramInstance? State, ulong Revision) ReportOf(Slot slot) => states.GetValueOrDefault(slot.StateKey);

    /// <summary>The state that was last reported for an instance; null if there is none under the current specification.</summary>
    public ProgramInstance? StateOf(Slot slot) =>
        ReportOf(slot).State is { } state && state.Revision == slot.Program.Revision ? state : null;

    public PeerId HolderOf(Slot slot) => holders.GetValueOrDefault(slot.LockKey);

    /// <summary>
    /// The state of an instance as users see it. It is pending if the last report came from a node that is gone or has restarted.
    /// </summary>
    public ProgramInstance Describe(Slot slot)
    {
        var state = StateOf(slot);
        if (state is not null && (state.IsFinished || IsCurrent(slot, state)))
        {
            return state;
        }

        var node = slot.HasLock ? HolderOf(slot) : slot.Node;
        var hasNoNode = NodesOf(slot.Program).Count == 0;
        var reason =
            hasNoNode ? WhyNoNode(slot.Program)
            : node.IsNone ? "it waits for a node"
            : slot.HasLock && state?.Node == node ? "it waits for the lock of its previous run to expire"
            : "its node has not started it yet";
        return (state ?? new() { Index = slot.Index, Node = node }) with
        {
            State = ProgramState.Pending,
            Reason = reason,
            IsFolderFull = false,
            HasNoNode = hasNoNode,
        };
    }

    private string WhyNoNode(StoredProgram program) =>
        program.Node.IsNone ? "its query selects no peer that runs programs"
        : lean.Contains(program.Node) ? "its node lacks the programs module; see 'ww program update --at'"
        : IsForeign(program.Node) ? "its node has the data of another cluster, as from before a recovery; see 'ww program update --at'"
        : "its node is down; if that is for good, see 'ww program update --at'";

    private bool IsCurrent(Slot slot, ProgramInstance state) =>
        nodes.TryGet(state.Node, out var record)
        && record.Server == state.Process.Node
        && (!slot.HasLock || HolderOf(slot) == state.Node || state.State == ProgramState.Blocked);
}
