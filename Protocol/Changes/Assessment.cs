using Wetware.Protocol.Health;

namespace Wetware.Protocol.Changes;

/// <summary>
/// What an operator's change to the cluster would do if it were made now. The cluster can change in the meantime, so the real effects can
/// differ. Immutable.
/// </summary>
public sealed class Assessment
{
    /// <summary>
    /// The most effects that are listed. Beyond that, the least severe ones are only counted, so that an answer fits into a message.
    /// </summary>
    private const int EffectsMax = 2_000;

    /// <summary>Creates an assessment.</summary>
    /// <param name="effects">The effects, in any order.</param>
    public Assessment(IEnumerable<Effect> effects)
    {
        List<Effect> all = [.. effects.OrderByDescending(static effect => effect.Severity)];
        if (all.Count > EffectsMax)
        {
            var more = $"{all.Count - EffectsMax + 1} more effects are not listed";
            all = [.. all.Take(EffectsMax - 1), new(EffectKind.Unchecked, all[EffectsMax - 1].Severity, "cluster", more)];
        }

        Effects = all;
    }

    /// <summary>The effects, the most severe first; empty if the change does nothing worth knowing.</summary>
    public IReadOnlyList<Effect> Effects { get; }

    /// <summary>Whether an effect is critical. Such a change needs a confirmation.</summary>
    public bool IsDangerous => Effects is [{ Severity: ConditionSeverity.Critical }, ..];
}
