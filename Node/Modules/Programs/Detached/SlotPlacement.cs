using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Decides when this node asks for the free lock of an instance (a slot) of a detached program. All nodes rank the candidates in the same
/// way, and a node waits longer the more nodes rank before it. So instances spread without a coordinator. If two nodes ask anyway, only one
/// gets the lock.
/// </summary>
internal sealed class SlotPlacement(PeerId self)
{
    /// <summary>
    /// A node waits one delay step for each node that ranks before it, but at most this many steps. This bounds the time of a failover.
    /// </summary>
    private const int RankMax = 2;

    private static readonly TimeSpan s_failoverStep = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The delay step at the first start of an instance. It is long, because nodes learn of a new specification at different times,
    /// and an election can delay their requests.
    /// </summary>
    private static readonly TimeSpan s_firstStep = TimeSpan.FromSeconds(5);

    private Dictionary<(ulong Revision, int Index), TimeSpan> _freeSince = [];

    /// <summary>Returns the slots whose locks this node should take now.</summary>
    /// <param name="programs">The programs with a fixed count of instances that may run on this node.</param>
    /// <param name="survey">The current nodes, instance states and lock holders.</param>
    /// <param name="now">The time since the node has first read the programs.</param>
    public List<Slot> Choose(IEnumerable<StoredProgram> programs, ProgramSurvey survey, TimeSpan now)
    {
        var (chosen, before) = (new List<Slot>(), _freeSince);
        _freeSince = [];
        foreach (var program in programs)
        {
            var slots = survey.SlotsOf(program).Where(slot => survey.StateOf(slot) is not { IsFinished: true }).ToLookup(survey.HolderOf);
            var loads = survey.NodesOf(program).ToDictionary(static node => node, node => slots[node].Count());
            foreach (var slot in slots[PeerId.None])
            {
                var ranked = Rank(slot, survey, loads);
                loads[ranked[0]]++;
                var since = _freeSince[(program.Revision, slot.Index)] = before.GetValueOrDefault((program.Revision, slot.Index), now);
                var state = survey.StateOf(slot);

                // After a restart of all nodes, the node with the private folder may be the last to return. So any other node leaves the
                // instance alone until it has itself been running for the lock's time to live.
                var awaitsFolder =
                    program.Spec.FolderBytes > 0 && state is not null && state.Node != self && now < program.Spec.LockTimeToLive;
                if (
                    !awaitsFolder
                    && now - since >= Math.Min(ranked.IndexOf(self), RankMax) * (state is null ? s_firstStep : s_failoverStep)
                )
                {
                    chosen.Add(slot);
                }
            }
        }

        return chosen;
    }

    /// <summary>
    /// Orders the candidates for an instance. The node that ran it last comes first if it has the private folder and was able to start it.
    /// Otherwise, that node has failed or is stopping, and comes last, unless the specification has changed since.
    /// </summary>
    private static List<PeerId> Rank(Slot slot, ProgramSurvey survey, Dictionary<PeerId, int> loads)
    {
        var (last, revision) = survey.ReportOf(slot);
        var state = survey.StateOf(slot)?.State;
        var bias =
            slot.Program.Spec.FolderBytes > 0 && state != ProgramState.Blocked ? -1
            : state is null ? 0
            : 1;
        return
        [
            .. loads.Keys.OrderBy(node =>
                (
                    node == last?.Node ? bias : 0,
                    survey.IsLeaving(node),
                    state == ProgramState.Blocked ? 0 : loads[node],
                    new Prng(node.Tail ^ slot.Program.Id ^ revision).Next()
                )
            ),
        ];
    }
}
