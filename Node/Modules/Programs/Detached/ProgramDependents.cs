using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Control.Changes;
using Wetware.Host.Modules;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Assesses what the loss of a node, or a change of rights, would do to the detached programs (those that the cluster keeps running) and
/// their private folders.
/// </summary>
internal sealed class ProgramDependents(ModuleContext node, FolderFinder folders)
{
    /// <summary>How long a silent node is asked before its removal takes it for dead. After a start, it is unknown for a few rounds of gossip.</summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(2);

    private readonly LeanNodes _lean = new(node.Hosts, node.Time);

    public async Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop)
    {
        var store = Open(loss.IsLinear);
        var programs = await store.ListAsync().WaitAsync(stop).ConfigureAwait(false);
        if (programs.Count == 0)
        {
            return [];
        }

        var survey = await store.SurveyAsync(node.RoutingTable).WaitAsync(stop).ConfigureAwait(false);
        var mayLoseFiles =
            loss.Kind == LossKind.Removal && programs.Exists(one => one.Spec.FolderBytes > 0 && RunsOn(loss.Peer, one, survey));
        var retry = new Retry(s_silenceMax / 20, node.Time) { Timeout = s_silenceMax };
        var answer = await folders.AskAsync(loss.Peer, stop).ConfigureAwait(false);
        while (answer is null && mayLoseFiles && await retry.TryAgainAsync(stop).ConfigureAwait(false))
        {
            answer = await folders.AskAsync(loss.Peer, stop).ConfigureAwait(false);
        }

        var found = answer ?? folders.Guess(programs, survey, loss.Peer);
        var targets = loss.Kind == LossKind.Drain ? await FindTargetsAsync(loss.Peer, survey, stop).ConfigureAwait(false) : null;
        var effects = new List<Effect>();
        foreach (var program in programs)
        {
            var runsThere = RunsOn(loss.Peer, program, survey);
            var own = found.FindAll(folder => folder.Program == program.Id);
            var usesFolder = runsThere && program.Spec.FolderBytes > 0;
            if ((usesFolder && answer is null) || own.Exists(static folder => folder.HasFiles != false))
            {
                var hasFiles = own.Exists(static folder => folder.HasFiles == true);
                effects.Add(OfFolder(program, loss, runsThere, isLeftOver: hasFiles && !runsThere));
            }
            else if (usesFolder && !(loss.Kind == LossKind.Drain && program is { Spec.Count: 0, Node.IsNone: true }))
            {
                effects.Add(OfEmptyFolder(program, loss));
            }

            // Only programs with a count or a fixed node are checked. A program that runs on every node of a query has no instance to move.
            if (runsThere && program is { Spec.FolderBytes: 0 } and ({ Spec.Count: > 0 } or { Node.IsNone: false }))
            {
                var others = survey.NodesOf(program).FindAll(other => other != loss.Peer && !survey.IsLeaving(other));
                var canMove =
                    targets is null ? others.Count > 0
                    : program.Node.IsNone ? others.Intersect(targets).Any()
                    : targets.Count > 0;
                effects.Add(OfInstance(program, loss, canMove));
            }
        }

        return effects;
    }

    public async Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop)
    {
        var programs = await Open(isLinear: true).ListAsync().WaitAsync(stop).ConfigureAwait(false);
        return programs.Select(program => OfRights(program, change)).OfType<Effect>();
    }

    /// <summary>
    /// Moves each program that is bound to the drained node to the node with the fewest such programs. Programs with a private folder stay,
    /// and programs with a fixed count of instances need no help, because other nodes take their instances over.
    /// </summary>
    public async Task DrainAsync(PeerId drained, CancellationToken stop)
    {
        var store = Open(isLinear: true);
        var programs = await store.ListAsync().WaitAsync(stop).ConfigureAwait(false);
        var survey = await store.SurveyAsync(node.RoutingTable).WaitAsync(stop).ConfigureAwait(false);
        var moving = programs.FindAll(one => one.Node == drained && one.Spec.FolderBytes == 0 && RunsOn(drained, one, survey));
        var targets = moving.Count == 0 ? [] : await FindTargetsAsync(drained, survey, stop).ConfigureAwait(false);
        var loads = targets.ToDictionary(static target => target, target => programs.Count(program => program.Node == target));
        foreach (var program in targets.Count > 0 ? moving : [])
        {
            var target = targets.MinBy(one => loads[one]);
            loads[target]++;
            var version = await store.VersionAsync().ConfigureAwait(false);
            if (await node.Blobs.Pins.FindModuleAsync(program.Spec.Module).ConfigureAwait(false) is var (isPinned, _))
            {
                // This write fails after a concurrent change. The program then stays on the drained node, and the next round of the drain
                // moves it.
                var moved = program with { Spec = program.Spec with { Node = target.ToString() } };
                await store.PutAsync(moved, program.Revision, version, isPinned, stop).ConfigureAwait(false);
            }
        }
    }

    private static bool RunsOn(PeerId peer, StoredProgram program, ProgramSurvey survey) =>
        survey
            .SlotsOf(program)
            .Any(slot => (slot.HasLock ? survey.HolderOf(slot) : slot.Node) == peer && survey.StateOf(slot) is not { IsFinished: true });

    private static Effect OfFolder(StoredProgram program, NodeLoss loss, bool runsThere, bool isLeftOver)
    {
        var subject = $"program {program.Name}";
        var fact =
            $"member {loss.Name} {(runsThere ? "has" : "may have")} the only copy of a private folder of program '{program.Name}'"
            + (isLeftOver ? ", which no longer runs there" : "");
        var path = $"programs/{program.Id:x16}-*";
        var remedy =
            program.Name == $"raft/{loss.Name}" ? $"move that member of the Raft module first: 'raft.wasm replace {loss.Name}'"
            : isLeftOver ? $"once you have copied what you need, delete {path} from that member's data folder"
            : $"copy {path} from its data folder to another node's, run 'ww program update {program.Name} --at NODE', and delete the old copy";
        return loss.Kind switch
        {
            LossKind.Stop => new(EffectKind.DataLost, ConditionSeverity.Warning, subject, $"{fact}, which is unavailable while it is down")
            {
                Remedy = "start the node again with the same data folder",
            },
            LossKind.Drain => new(EffectKind.NotMoved, ConditionSeverity.Warning, subject, fact) { Remedy = remedy },
            _ => new(EffectKind.DataLost, ConditionSeverity.Critical, subject, fact) { Remedy = remedy },
        };
    }

    /// <summary>
    /// Describes the effect of a node's loss on a program whose private folder there is empty. No data would be lost yet, but the program
    /// may write to the folder at any moment.
    /// </summary>
    private static Effect OfEmptyFolder(StoredProgram program, NodeLoss loss)
    {
        var subject = $"program {program.Name}";
        var fact = $"program '{program.Name}' has an empty private folder on member {loss.Name}";
        var remedy = program is { Spec.Count: 0, Node.IsNone: true }
            ? ""
            : $"give it another node with 'ww program update {program.Name} --at NODE'";
        return loss.Kind switch
        {
            LossKind.Stop => new(EffectKind.ProgramStopped, ConditionSeverity.Info, subject, $"{fact}, and stops there"),
            LossKind.Drain => new(EffectKind.NotMoved, ConditionSeverity.Warning, subject, $"{fact}, and stays there") { Remedy = remedy },
            _ => new(EffectKind.ProgramStopped, ConditionSeverity.Warning, subject, $"{fact}, and loses what it writes there from now on")
            {
                Remedy = remedy,
            },
        };
    }

    private static Effect OfInstance(StoredProgram program, NodeLoss loss, bool canMove)
    {
        var subject = $"program {program.Name}";
        var stuck = $"program '{program.Name}' has no other node than {loss.Name}";
        return loss.Kind switch
        {
            _ when canMove => new(EffectKind.Moved, ConditionSeverity.Info, subject, $"program '{program.Name}' restarts on another node"),
            LossKind.Stop => new(EffectKind.ProgramStopped, ConditionSeverity.Info, subject, $"{stuck}, and waits for its return"),
            LossKind.Drain => new(EffectKind.NotMoved, ConditionSeverity.Warning, subject, stuck)
            {
                Remedy = "start a node on which it may run",
            },
            _ => new(EffectKind.ProgramStopped, ConditionSeverity.Warning, subject, $"{stuck}, and ends with it")
            {
                Remedy = $"give it another node with 'ww program update {program.Name} --at NODE'",
            },
        };
    }

    private static Effect? OfRights(StoredProgram program, AccessChange change)
    {
        var (before, after) = change.RightsOf(program.Owner, program.Certificate);
        if (before.IsSame(after))
        {
            return null;
        }

        var grants = SessionGrant.Parse(program.Spec.Grants);
        var lost = GrantDifference.Beyond(before, after, ServiceNames.All.Where(grants.Includes));
        var mayRun = after.Includes(ServiceNames.Processes) && after.Allows(ServiceNames.Detach, GrantText.Write, program.Name);
        var what =
            !mayRun ? "stops, because its owner may no longer run it"
            : lost.Count > 0 ? $"restarts, and its owner loses {string.Join(", ", lost)}"
            : "restarts with the new rights of its owner";
        var isHarmed = !mayRun || lost.Count > 0;
        var remedy = change.Remedy.Length > 0 ? change.Remedy : $"an operator can take it over with 'ww program adopt {program.Name}'";
        return new(
            EffectKind.ProgramStopped,
            isHarmed ? ConditionSeverity.Warning : ConditionSeverity.Info,
            $"program {program.Name}",
            $"program '{program.Name}' of peer {program.Owner} {what}"
        )
        {
            Remedy = isHarmed ? remedy : "",
        };
    }

    /// <summary>The other nodes of this cluster that run programs, and are not leaving.</summary>
    private async Task<List<PeerId>> FindTargetsAsync(PeerId drained, ProgramSurvey survey, CancellationToken stop)
    {
        var others = node.Hosts.List().Where(other => other != drained && !survey.IsLeaving(other) && !survey.IsForeign(other)).ToList();
        var answers = await Task.WhenAll(others.Select(other => folders.AskAsync(other, stop))).ConfigureAwait(false);
        return [.. others.Where((_, i) => answers[i] is not null)];
    }

    private ProgramStore Open(bool isLinear) =>
        new(isLinear ? node.OpenKeys(ProgramStore.Service) : node.OpenStaleKeys(ProgramStore.Service), _lean, node.Hosts);
}
