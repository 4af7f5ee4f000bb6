using Wetware.Client;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Derives health conditions from the replicated states of detached programs, so that each node reports on the programs of all nodes.
/// </summary>
internal sealed class ProgramConditions
{
    private Dictionary<string, TimeSpan> _pendingSince = [];
    private volatile HealthCondition[] _current = [];

    /// <summary>The conditions that the latest <c>Update</c> has found. Any thread can read this.</summary>
    public IEnumerable<HealthCondition> Current => _current;

    public void Update(IEnumerable<StoredProgram> programs, ProgramSurvey survey, TimeSpan now)
    {
        var (found, before) = (new List<HealthCondition>(), _pendingSince);
        _pendingSince = [];
        foreach (var slot in programs.SelectMany(survey.SlotsOf))
        {
            var state = survey.Describe(slot);
            var since =
                state.State == ProgramState.Pending ? _pendingSince[slot.StateKey] = before.GetValueOrDefault(slot.StateKey, now) : now;
            if (Judge(state, now - since) is var (kind, text))
            {
                found.Add(new(kind, new(default, slot.Program.Name), $"program '{slot.Name}' {text}"));
            }
        }

        _current = [.. found.DistinctBy(static one => (one.Kind, one.Subject)).Take(Limits.ConditionsMax)];
    }

    private static (ConditionKind Kind, string Text)? Judge(ProgramInstance state, TimeSpan pending) =>
        state switch
        {
            { State: ProgramState.Pending } when pending > Limits.PendingMax => (
                ConditionKind.ProgramBlocked,
                $"does not run: {state.Reason}"
            ),
            { State: ProgramState.Pending } or { IsFinished: true } => null,
            { IsFolderFull: true } => (ConditionKind.ProgramFolderFull, "has filled its private folder"),
            { Failures: < Limits.FailuresMax } => null,
            { State: ProgramState.Blocked } => (ConditionKind.ProgramBlocked, state.Reason),
            _ => (ConditionKind.ProgramCrashLoop, $"is in a crash loop: {state.Reason}"),
        };
}
