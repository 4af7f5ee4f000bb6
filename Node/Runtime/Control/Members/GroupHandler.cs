using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Groups;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Answers the calls of other members about this node's replicas of placement groups (the Raft groups other than the first, group 1). Safe
/// for concurrent use.
/// </summary>
internal sealed class GroupHandler(RaftLoop loop, WriteAheadLog log, GroupRouter router, GroupDirectory directory, ClusterBackups backups)
{
    public async ValueTask RelayAsync(PeerId peer, CallContext<Wire.Consensus.RelayParams.Reader, Wire.Consensus.RelayResults.Builder> call)
    {
        var wire = call.Params;
        var kind = (RequestKind)wire.Kind;

        // Every member has group 1, and relays only the polls that wait at its leader.
        var group = Require(peer, wire.Group, allowsFirst: kind == RequestKind.AwaitReady);
        var request = new GroupRequest(group, kind, wire.Bytes.DangerousGetMemory())
        {
            Subject = wire.Queue,
            Offset = wire.Offset,
            WaitMilliseconds = wire.Milliseconds,
        };
        var outcome = await router.ServeAsync(request, call.BorrowedCancellation).ConfigureAwait(false);
        OutcomeCodec.Write(call.Results.InitOutcome(), outcome);
    }

    public async ValueTask SteerAsync(PeerId peer, CallContext<Wire.Consensus.SteerParams.Reader, Wire.Consensus.SteerResults.Builder> call)
    {
        var group = Require(peer, call.Params.Group);
        var wire = call.Params.Members;
        var wanted = ReadMembers(wire, Consensus.Limits.VotersMax);
        if (wanted.Length == 0 || wanted.Length != wire.Count)
        {
            throw new WetwareException(FailureReason.Invalid, $"a group has from 1 to {Consensus.Limits.VotersMax} different voters");
        }

        var spares = ReadMembers(call.Params.Spares, Raft.Limits.MembersMax - wanted.Length);
        var (index, note) = await GroupController.SteerAsync(loop, group, wanted, spares).ConfigureAwait(false);
        call.Results.Index = index.Value;
        call.Results.SetNote(note);
    }

    /// <summary>
    /// Starts capturing a replica's state for a backup, at the same moment as the other groups. Also serves the first group.
    /// </summary>
    public ValueTask CutAsync(PeerId peer, CallContext<Wire.Consensus.CutParams.Reader, Wire.Consensus.CutResults.Builder> call)
    {
        RequireMember(peer);
        using var cut = backups.Own.BeginCut(new GroupId(call.Params.Group));
        call.Results.SetCut(cut);
        return ValueTask.CompletedTask;
    }

    /// <summary>Sends a stored payload to another member. Also serves the first group.</summary>
    public async ValueTask PayloadAsync(
        PeerId peer,
        CallContext<Wire.Consensus.PayloadParams.Reader, Wire.Consensus.PayloadResults.Builder> call
    )
    {
        RequireMember(peer);
        var queue = call.Params.Queue;
        var offset = call.Params.Offset;
        var key = call.Params.Key.ToArray();
        var replica = router.FindQueues(new GroupId(call.Params.Group))
            ?? throw new WetwareException(FailureReason.NotFound, $"this node has no group {call.Params.Group}");
        call.Results.SetBytes(await replica.CallAsync(state => state.Repair.Read(queue, offset, key)).ConfigureAwait(false));
    }

    /// <summary>Sends a stored log entry to another member. Also serves the first group.</summary>
    public async ValueTask StoredEntryAsync(
        PeerId peer,
        CallContext<Wire.Consensus.StoredEntryParams.Reader, Wire.Consensus.StoredEntryResults.Builder> call
    )
    {
        RequireMember(peer);
        var id = new GroupId(call.Params.Group);
        var index = new LogIndex(call.Params.Index);
        var entry = await loop.CallAsync(GroupInfo.First, () => log.Groups.FirstOrDefault(group => group.Id == id)?.ReadStored(index))
            .ConfigureAwait(false);
        call.Results.SetBytes(entry.GetValueOrDefault().Data.Span);
        call.Results.Term = entry.GetValueOrDefault().Term.Value;
        call.Results.Kind = (byte)entry.GetValueOrDefault().Type;
    }

    /// <summary>Sends the terms of the stored log to another member. Also serves the first group.</summary>
    public async ValueTask StoredTermsAsync(
        PeerId peer,
        CallContext<Wire.Consensus.StoredTermsParams.Reader, Wire.Consensus.StoredTermsResults.Builder> call
    )
    {
        RequireMember(peer);
        var id = new GroupId(call.Params.Group);
        if (await loop.CallAsync(GroupInfo.First, ReadTerms).ConfigureAwait(false) is not { } terms)
        {
            return;
        }

        call.Results.Compacted = terms.Compacted.Value;
        call.Results.Commit = terms.Commit.Value;
        var ranges = call.Results.InitRanges(terms.Ranges.Count);
        foreach (var (i, range) in terms.Ranges.Index())
        {
            var wire = ranges[i];
            wire.Term = range.Term.Value;
            wire.First = range.First.Value;
            wire.Last = range.Last.Value;
        }

        // Skip a replica that has left its group: it keeps only an empty snapshot, which stands for no entry.
        LogTerms? ReadTerms() => log.Groups.FirstOrDefault(group => group.Id == id && !group.ConfState.Voters.IsEmpty)?.ReadTerms();
    }

    /// <summary>
    /// Tells a current or former member where the groups are, so that it can delete its replicas of groups that have moved away. A caller
    /// whose data has another cluster id gets nothing: after a recovery, its replicas may be the only ones left.
    /// </summary>
    public async ValueTask PlacesAsync(CallContext<Wire.Consensus.PlacesParams.Reader, Wire.Consensus.PlacesResults.Builder> call)
    {
        var members = router.First.Group.Directory;
        var node = new NodeId(call.Params.Node);
        var isKnown = members.History == call.Params.History && (members.IsRetired(node) || members.Find(node) is not null);
        var places = isKnown ? await directory.ReadAsync().ConfigureAwait(false) : [];
        var wire = call.Results.InitPlaces(places.Count);
        for (var i = 0; i < places.Count; i++)
        {
            wire.SetData(i, places[i].Encode());
        }
    }

    private static MemberInfo[] ReadMembers(PointerListReader<DataReader> wire, int countMax) =>
        [
            .. Enumerable
                .Range(0, Math.Min(wire.Count, countMax))
                .Select(i => MemberInfo.Decode(wire[i].Span))
                .OfType<MemberInfo>()
                .Where(static member => member.Node != NodeId.None)
                .DistinctBy(static member => member.Node),
        ];

    /// <exception cref="WetwareException">The caller is not a member, or the number is not that of a placement group.</exception>
    private GroupId Require(PeerId peer, ulong group, bool allowsFirst = false)
    {
        RequireMember(peer);
        return group > GroupInfo.First.Value || (allowsFirst && group == GroupInfo.First.Value)
            ? new GroupId(group)
            : throw new WetwareException(FailureReason.Invalid, $"group {group} is not a placement group");
    }

    private void RequireMember(PeerId peer)
    {
        if (!router.First.Group.Directory.Members.Any(member => member.Peer == peer))
        {
            throw new WetwareException(FailureReason.Denied, $"peer {peer} is not a member");
        }
    }
}
