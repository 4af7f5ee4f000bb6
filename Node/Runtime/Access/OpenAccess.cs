using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Access;

/// <summary>
/// Reports that a node admits everybody. If it also has a secret, it names the peers that would be refused without <c>Open</c>. Safe for
/// concurrent use.
/// </summary>
internal sealed class OpenAccess(AccessMode mode, ClusterAdmission admission, string listen, ILogger logger, TimeProvider time)
{
    /// <summary>The most peers that the message names. It counts the others.</summary>
    private const int NamedMax = 8;

    private readonly LogThrottle _lines = new(linesAtOnce: 20, secondsEach: 10, time);

    /// <summary>Whether there is anything to report.</summary>
    public bool Applies => mode.Exposure is not null || (mode.IsOpen && mode.HasSecret);

    /// <summary>Logs a new connection whose peer lacks the secret. A short one would not be seen in <see cref="Describe"/>.</summary>
    public void Note(PeerId peer, string remote)
    {
        if (admission.LacksSecret(peer) && _lines.TryTake(out _))
        {
            Log.SecretLacking(logger, peer.ToString(), remote);
        }
    }

    /// <summary>The message of the health condition.</summary>
    /// <param name="members">The members of the cluster. One that this node has not seen since its start counts as lacking.</param>
    /// <param name="connected">The peers that are connected to this node, with their addresses.</param>
    public string Describe(IReadOnlyList<PeerId> members, IEnumerable<(PeerId Peer, string Remote)> connected)
    {
        var open = AccessMode.Describe(mode.NetworkAddress ?? listen);
        if (!mode.HasSecret)
        {
            return open;
        }

        var clients = connected.Where(one => !members.Contains(one.Peer) && admission.LacksSecret(one.Peer));
        var lacking = members
            .Where(admission.LacksSecret)
            .Select(static member => $"member {NodeName.Of(member)}")
            .Concat(
                clients.DistinctBy(static one => one.Peer).Select(static one => $"the client at {one.Remote}").Order(StringComparer.Ordinal)
            )
            .ToList();
        if (lacking.Count == 0)
        {
            return $"{open}; the members and this node's present clients have the secret, and its log names others";
        }

        var more = lacking.Count > NamedMax ? $" and {lacking.Count - NamedMax} more" : "";
        return $"{open}; without the secret: {string.Join(", ", lacking.Take(NamedMax))}{more}";
    }
}
