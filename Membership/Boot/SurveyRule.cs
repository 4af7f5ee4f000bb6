using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Membership.Boot;

/// <summary>
/// Decides whether a peer answers a survey (a multicast search for peers), by the rule of the Go implementation of Wetware. Interpret the
/// last four bytes of both peer ids as little-endian numbers and combine them by exclusive or. A peer answers a survey of distance d if the
/// result is below 2^d. At distance 0, only ids with the same last four bytes answer; at 31, every second peer; from 32 on, every peer.
/// Each increase of the distance by one doubles the number of answers.
/// </summary>
internal static class SurveyRule
{
    /// <summary>From this distance on, every peer answers.</summary>
    public const byte AllPeers = 32;

    /// <summary>
    /// A special distance with which a cluster member looks for other clusters that have the same name. Peers in the sender's own cluster
    /// do not answer.
    /// </summary>
    public const byte OtherClusters = 254;

    /// <summary>
    /// A special distance that marks a client's survey of all peers. A client never founds a cluster, so starting nodes do not wait for it
    /// to do so.
    /// </summary>
    public const byte FromClient = 255;

    /// <summary>Whether a peer answers a survey.</summary>
    public static bool Answers(in PeerId self, in PeerId asker, byte distance) =>
        distance >= AllPeers || (Last(in self) ^ Last(in asker)) >> distance == 0;

    private static uint Last(in PeerId id) =>
        id.Length >= sizeof(uint) ? BinaryPrimitives.ReadUInt32LittleEndian(id.Bytes[^sizeof(uint)..]) : 0;
}
