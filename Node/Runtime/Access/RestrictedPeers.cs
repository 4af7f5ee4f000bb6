using Wetware.Core;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Access;

/// <summary>
/// The file <c>restricted</c> of a data folder: the peers of the allow list that had a section in the node's policy file, one on each line.
/// A peer without a section has all rights. So without this record, a policy file that is truncated while the node is down would give such
/// a peer all rights.
/// </summary>
internal sealed class RestrictedPeers(DataFolder folder, IReadOnlySet<PeerId> listed)
{
    private readonly SmallFile _file = new(folder, "restricted");
    private string? _saved;

    /// <summary>Checks the policy with which the node starts.</summary>
    /// <param name="policy">The policy in the node's policy file.</param>
    /// <param name="needsPeerSection">Whether the node is strict, and has no clients with certificates.</param>
    /// <exception cref="WetwareOptionsException">
    /// A peer has lost its section, or the policy file of such a node is new, and has no section other than <c>[anyone]</c>.
    /// </exception>
    public void Require(ClusterPolicy policy, bool needsPeerSection)
    {
        var known = (_file.ReadText() ?? "").Split('\n', StringSplitOptions.TrimEntries);
        var opening = PolicyOpening.FindLostSection(listed.Where(peer => known.Contains(peer.ToString())), policy);

        // A new folder has no record. But [anyone] alone restricts no peer of the allow list, and without an authority there are no other
        // peers. So a file with no other section is probably truncated.
        if (!folder.WasUsed && needsPeerSection && policy.Sections.All(static section => section == ClusterPolicy.Anyone))
        {
            opening ??= $"it has no section [{ClusterPolicy.Peer}.ID], and a peer in the allow list has all rights unless it has one";
        }

        if (opening is not null)
        {
            throw Refuse(policy, opening);
        }
    }

    /// <summary>
    /// Compares the policy of the node's file with one that is in use elsewhere. Returns the error to throw if the file lacks a section
    /// that restricts a peer there; otherwise null.
    /// </summary>
    public WetwareOptionsException? Compare(ClusterPolicy policy, ClusterPolicy? other) =>
        PolicyOpening.FindLostSection(other, policy, listed) is { } opening
            ? Refuse(policy, $"{opening}. It has one in {other!.Source}")
            : null;

    /// <summary>Records which peers of the allow list have a section in the policy. Writes the file only if they have changed.</summary>
    public void Save(ClusterPolicy policy)
    {
        var text = string.Concat(listed.Where(peer => policy.Names(peer)).Select(static peer => $"{peer}\n").Order(StringComparer.Ordinal));
        _saved ??= _file.ReadText() ?? "";
        if (text != _saved)
        {
            _file.Write(text);
            _saved = text;
        }
    }

    private static WetwareOptionsException Refuse(ClusterPolicy policy, string opening) =>
        new(
            $"{policy.Source} may be cut off, and would open the cluster: {opening}. If you intend that, give the peer a section with "
                + "'all = true', or confirm with --drop-security policy (option DropSecurity)"
        );
}
