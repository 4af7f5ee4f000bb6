using Wetware.Capnp;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol.Health;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Encodes the status of a node's Raft groups.</summary>
internal static class GroupStatusCodec
{
    /// <param name="list">Creates the list in the message, with the given length.</param>
    /// <param name="loop">The Raft loop.</param>
    /// <param name="groups">The status of each group.</param>
    /// <param name="release">The build of the node.</param>
    public static void Write(
        Func<int, StructListBuilder<GroupStatus.Builder>> list,
        RaftLoop loop,
        Protocol.GroupStatus[] groups,
        Protocol.Release release
    )
    {
        var wire = list(groups.Length);
        for (var i = 0; i < groups.Length; i++)
        {
            var entry = wire[i];
            var status = groups[i];
            entry.Group = status.Group.Value;
            entry.Node = status.Node.Value;
            entry.Leader = status.Leader.Value;
            entry.Term = status.Term.Value;
            entry.Commit = status.Commit.Value;
            entry.Applied = status.Applied.Value;
            entry.Digest = status.Digest;
            entry.Bytes = status.Bytes;
            entry.FreeBytes = status.FreeBytes;
            entry.Level = (ushort)status.Level;
            entry.DigestState = (byte)status.DigestState;
            if (i == 0)
            {
                release.Write(entry.InitRelease());
            }

            entry.Ready = status.IsReady;
            entry.History = loop.Find(status.Group)?.Directory.History ?? 0;
            entry.RepairsUpTo = status.RepairsUpTo.Value;
            entry.IsJoint = status.IsJoint;
            entry.Departure = (byte)status.Departure;
            entry.LeavesOnStop = status.LeavesOnStop;
            entry.SetNote(status.Note);
            ConditionCodec.Write(entry.InitConditions(status.Conditions.Length), status.Conditions);
            MessageCodec.Write(entry.InitVoters(status.Voters.Length), status.Voters);
            MessageCodec.Write(entry.InitLearners(status.Learners.Length), status.Learners);
        }
    }
}
