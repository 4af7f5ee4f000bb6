using System.Diagnostics.CodeAnalysis;

namespace Wetware.Linearizability;

/// <summary>
/// The gaps that do not fail a test: whole kinds, and single gaps by their names, as in
/// <c>GapKinds.Timer | GapKinds.MissingBarrier.For("Cache._hits")</c>. Each failure prints the expression that accepts it.
/// </summary>
[SuppressMessage("Usage", "CA2225", Justification = "It is written like the flags that it extends.")]
public readonly record struct AcceptedGaps
{
    private readonly GapKinds _kinds;
    private readonly ValueList<Gap>? _named;

    internal AcceptedGaps(GapKinds kinds, ValueList<Gap>? named)
    {
        _kinds = kinds;
        _named = named;
    }

    internal Gap[] Named => [.. _named ?? ValueList<Gap>.None];

    /// <summary>Accepts all gaps of these kinds.</summary>
    public static implicit operator AcceptedGaps(GapKinds kinds) => new(kinds, null);

    /// <summary>Accepts what either side accepts.</summary>
    public static AcceptedGaps operator |(AcceptedGaps left, AcceptedGaps right) =>
        new(left._kinds | right._kinds, new([.. left.Named, .. right.Named]));

    /// <summary>Whether all gaps of these kinds are accepted.</summary>
    public bool HasFlag(GapKinds kinds) => _kinds.HasFlag(kinds);

    /// <inheritdoc/>
    public override string ToString() =>
        _named is null ? $"{_kinds}" : $"{_kinds}, {string.Join(", ", _named.Select(static one => one.Name))}";

    internal GapKinds Among(GapKinds kinds) => _kinds & kinds;

    internal bool Covers(Gap gap) => HasFlag(gap.Kind) || _named?.Any(one => one.Kind == gap.Kind && gap.IsNamed(one.Name)) == true;

    /// <summary>The first of the gaps that fails a strict test; null for none.</summary>
    internal Gap? FindFailing(IEnumerable<Gap> gaps)
    {
        var accepted = this;
        return gaps.FirstOrDefault(gap => gap.Mend is not null && !accepted.Covers(gap));
    }
}
