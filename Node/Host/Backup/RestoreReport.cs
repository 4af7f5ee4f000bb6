using Wetware.Host.Admission;

namespace Wetware.Host.Backup;

/// <summary>What a restore tells the operator.</summary>
/// <param name="Index">The log index from which the new cluster continues.</param>
/// <param name="MissingBlobs">The number of pinned blobs whose content is not in the backup.</param>
/// <param name="Damage">The damaged messages and values, as lines.</param>
/// <param name="Recorded">What the backup says about access.</param>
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

    public IEnumerable<string> Warnings
    {
        get
        {
            foreach (var line in Damage)
            {
                yield return line;
            }

            if (MissingBlobs > 0)
            {
                yield return $"the backup lacks the content of {MissingBlobs} pinned blobs; add them again, or remove their pins";
            }

            if (Given.IsClosed || LacksAccessOption)
            {
                yield return "the revocations and the policy are those of the backup; repeat later ones before clients connect";
            }
            else if (!Options.Open && !Recorded.IsOpened)
            {
                yield return "the backup records no authority or allow list, so the cluster will be open; "
                    + "if it was closed, start the node with its --authority or --allow";
            }
        }
    }

    private SecurityRecord Given => SecurityRecord.Of(Options);

    private string AccessOption => Recorded.Authority.IsNone ? "its --authority or --allow" : $"--authority {Recorded.Authority}";

    private bool LacksAccessOption => Recorded.IsClosed && !Options.Open && (!Given.IsClosed || HasOtherAuthority);

    private bool HasOtherAuthority =>
        !Recorded.Authority.IsNone && Recorded.Authority != Given.Authority && !Options.DropSecurity.Contains(SecurityGuard.Authority);
}
