using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Decides when this node asks for a free lock. All nodes rank the candidates alike, and each waits for those before it. So instances
/// spread without a coordinator. Only the lock makes that safe.
/// </summary>
internal sealed class SlotPlacement(PeerId self)
{
    /// <summary>Later candidates wait no longer, which bounds a failover.</summary>
    private const int RankMax = 2;

    private static readonly TimeSpan s_failoverStep = TimeSpan.FromMilliseconds(300);

    /// <summary>Nodes learn of a new specification at different times, and an election can delay their requests.</summary>
    private static readonly TimeSpan s_firstStep = TimeSpan.FromSeconds(5);

    private Dictionary<(ulong Revision, int Index), TimeSpan> _freeSince = [];

    /// <summary>Returns the slots whose locks this node should take now.</summary>
    /// <param name="programs">The programs with a count that may run here.</param>
    /// <param name="survey">The cluster.</param>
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

                // After a restart of all nodes, the one with the folder may be the last to return.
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

    /// <summary>The last node comes first if it has the folder. Otherwise, it has failed or is stopping, and comes last.</summary>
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
