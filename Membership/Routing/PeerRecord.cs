using Wetware.Core;

namespace Wetware.Membership.Routing;

/// <summary>The content of a heartbeat, the signed message in which a peer describes itself to the cluster.</summary>
/// <param name="Profile">The peer's id, host name, labels and addresses.</param>
/// <param name="Server">The id of this run of the peer's process (the server id).</param>
/// <param name="Seq">
/// The sequence number of the heartbeat. A process takes its first number from the wall clock, so that the numbers continue to increase
/// after a restart.
/// </param>
/// <param name="TtlMs">How many milliseconds the heartbeat is valid.</param>
public readonly record struct PeerRecord(Profile Profile, ServerId Server, ulong Seq, uint TtlMs)
{
    /// <summary>The peer.</summary>
    public PeerId Peer => Profile.Peer;

    /// <summary>
    /// Decides which of two records of a peer is newer: the one with the higher number, or with the higher server id if the numbers are
    /// equal. This is a strict total order on (seq, server), so every table ends with the same record, whatever the order of arrival.
    /// </summary>
    /// <returns>Positive if the first is newer, negative if the second is newer, zero if they are the same heartbeat.</returns>
    internal static int CompareAge(ulong seq, ServerId server, ulong otherSeq, ServerId otherServer)
    {
        var order = seq.CompareTo(otherSeq);
        return order != 0 ? order : server.CompareTo(otherServer);
    }

    /// <summary>Whether this record replaces <paramref name="other"/>; see <see cref="CompareAge"/>.</summary>
    internal bool Supersedes(in PeerRecord other)
    {
        Invariant.Check(Peer == other.Peer);
        return CompareAge(Seq, Server, other.Seq, other.Server) > 0;
    }

    /// <summary>
    /// Whether another record has the same content for the same run of the same peer. The heartbeat's sequence number may differ.
    /// </summary>
    internal bool SaysTheSame(in PeerRecord other) =>
        Server == other.Server && TtlMs == other.TtlMs && (ReferenceEquals(Profile, other.Profile) || Profile.SaysTheSame(other.Profile));
}
