using Wetware.Host.Access;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Backup;

/// <summary>What a restore tells the operator.</summary>
/// <param name="Index">The log index from which the new cluster continues.</param>
/// <param name="MissingBlobs">The number of pinned blobs whose content is not in the backup.</param>
/// <param name="Damage">One line of text for each damaged message or value.</param>
/// <param name="Recorded">The access settings that the backup has recorded.</param>
/// <param name="Options">The options of the restore.</param>
internal sealed record RestoreReport(
    ulong Index,
    int MissingBlobs,
    IReadOnlyList<string> Damage,
    SecurityRecord Recorded,
    WetwareOptions Options
)
{
    /// <summary>How to start the node.</summary>
    public string Advice =>
        LacksAccessOption
            ? $"its cluster was closed, so start the node with {AccessOption}, or reopen it with --open"
            : "start the node with the same options";

    /// <summary>
    /// What the backup lacks: everything written after its date, and the private folders of detached programs (those that the cluster keeps
    /// running). It also names the programs that wait for a particular node.
    /// </summary>
    public IReadOnlyList<Effect> Gaps { get; init; } = [];

    /// <summary>The recorded certificate authority, and the keys that have replaced it.</summary>
    public Authorities Authorities { get; init; } = new(Options.Namespace, Recorded.Authority);

    /// <summary>Whether the backup has a policy or revocations.</summary>
    public bool HasRules { get; init; }

    public Assessment Assessment => new([.. OfData(), .. OfAccess(), .. Gaps]);

    public IEnumerable<string> Warnings =>
        OfData()
            .Concat(OfAccess())
            .Concat(Gaps)
            .Where(static one => one.Severity > ConditionSeverity.Info)
            .Select(static one => one.Message);

    private AccessMode Mode => new(Options);

    private SecurityRecord Given => SecurityRecord.Of(Options, Mode);

    private string AccessOption =>
        Recorded.HasSecret ? "a secret (--secret-file), which may be a new one"
        : Recorded.Authority.IsNone ? "its --authority or --allow"
        : $"--authority {Authorities.Newest}";

    private bool LacksAccessOption => Recorded.IsClosed && !Options.Open && (!IsClosedAsRecorded || HasOtherAuthority);

    /// <summary>Whether the options close the cluster. The automatic secret stands in only for another secret.</summary>
    private bool IsClosedAsRecorded =>
        Mode.HasAutomaticSecret ? Recorded.HasSecret || Options.DropSecurity.Contains(SecurityGuard.Authority) : Given.IsClosed;

    private bool HasOtherAuthority =>
        !Recorded.Authority.IsNone
        && Recorded.Authority != Given.Authority
        && Authorities.IndexOf(Given.Authority) < 0
        && !Options.DropSecurity.Contains(SecurityGuard.Authority);

    private static Effect Access(ConditionSeverity severity, string message) => new(EffectKind.RightGained, severity, "cluster", message);

    private IEnumerable<Effect> OfData()
    {
        foreach (var line in Damage)
        {
            yield return OfflineEffects.Loss("backup", line);
        }

        if (MissingBlobs > 0)
        {
            yield return OfflineEffects.Loss(
                "blobs",
                $"the backup lacks the content of {MissingBlobs} pinned blobs; add them again, or remove their pins"
            );
        }
    }

    private IEnumerable<Effect> OfAccess()
    {
        if (Given.IsClosed || LacksAccessOption)
        {
            yield return Access(
                Mode.IsClosedByOption || LacksAccessOption || HasRules ? ConditionSeverity.Warning : ConditionSeverity.Info,
                "the revocations and the policy are those of the backup; repeat later ones before clients connect"
            );
        }
        else if (Recorded.IsClosed)
        {
            yield return Access(ConditionSeverity.Critical, "the cluster of the backup was closed, and --open opens it to every peer");
        }
        else if (!Options.Open && !Recorded.IsOpened)
        {
            yield return Access(
                ConditionSeverity.Warning,
                "the backup records no secret, authority or allow list; if its cluster was closed, start the node with its secret, --authority or --allow"
            );
        }

        if (LacksAccessOption)
        {
            yield return new(EffectKind.RightLost, ConditionSeverity.Info, "cluster", $"the node does not start without {AccessOption}");
        }
    }
}
