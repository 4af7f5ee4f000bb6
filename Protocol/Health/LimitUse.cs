namespace Wetware.Protocol.Health;

/// <summary>How much of a limit is used.</summary>
/// <param name="Unit">What the limit counts, for the message.</param>
/// <param name="Used">The used amount.</param>
/// <param name="Max">The amount at which writes are refused.</param>
internal readonly record struct LimitUse(string Unit, long Used, long Max)
{
    /// <summary>The share from which a limit is near. A load that would fill it within an hour leaves twelve minutes to react.</summary>
    private const double NearShare = 0.8;

    public bool IsNear => Share >= NearShare;

    private double Share => Max == 0 ? 0 : (double)Used / Max;

    /// <summary>Whichever of two limits is fuller.</summary>
    public LimitUse Or(LimitUse other) => other.Share > Share ? other : this;

    /// <summary>The condition <see cref="ConditionKind.LimitNear"/>; null if the limit is not near.</summary>
    public HealthCondition? Warn(ConditionSubject subject) =>
        IsNear ? new(ConditionKind.LimitNear, subject, $"{(int)(100 * Share)} % of the limit of {Max} {Unit} are used") : null;
}
