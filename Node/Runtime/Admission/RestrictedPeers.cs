using Wetware.Core;
using Wetware.Host.Storage;

namespace Wetware.Host.Admission;

/// <summary>
/// The file <c>restricted</c> of a data folder: the peers of the allow list that had a section in the node's policy file, one on each line.
/// A peer without a section has all rights. So without this record, a file that is cut off while the node is down would open the cluster.
/// </summary>
internal sealed class RestrictedPeers(DataFolder folder, IReadOnlySet<PeerId> listed)
{
    private readonly SmallFile _file = new(folder, "restricted");
    private string? _saved;

    /// <summary>Checks the policy with which the node starts.</summary>
    /// <exception cref="WetwareOptionsException">A peer has lost its section.</exception>
    public void Require(ClusterPolicy policy)
    {
        var known = (_file.ReadText() ?? "").Split('\n', StringSplitOptions.TrimEntries);
        if (PolicyOpening.FindLostSection(listed.Where(peer => known.Contains(peer.ToString())), policy) is { } opening)
        {
            throw new WetwareOptionsException(
                $"{policy.Source} may be cut off, and would open the cluster: {opening}. If you intend that, keep the section with "
                    + "'all = true', or confirm with --drop-security policy"
            );
        }
    }

    /// <summary>Records the policy in use, if the record differs.</summary>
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
}
