using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Control.State;
using Wetware.Protocol;
using Wetware.Queue;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>A replica on node 1 that runs no consensus, and publishes the status that a trial sets.</summary>
internal sealed class StubGroup
{
    public StubGroup(GroupId id)
    {
        var outputs = new StubOutputs();
        Group = new(
            id,
            Cores.Create(ConfState.OfVoters(Self)),
            new GroupState(PayloadOptions.InMemory),
            DirectoryOf(5),
            outputs.PeerQueues,
            outputs,
            new(1_000, 500, 1),
            NullLogger.Instance
        );
        Status = Status with { Level = ClusterLevel.Max, Applied = new(9) };
        Show(leader: 1, voters: [1, 2, 3], learners: [4, 5]);
    }

    /// <summary>Takes over a group whose loop has ended.</summary>
    public StubGroup(RaftGroup group) => Group = group;

    public RaftGroup Group { get; }

    public GroupStatus Status
    {
        get => Group.Status;
        set
        {
            Set(BoardOf(Group), value, (value.Commit, value.Applied, value.Digest));
            Changed(BoardOf(Group)).Raise();
            MembersChanged(BoardOf(Group)).Raise();
        }
    }

    public void Show(int leader, int[] voters, params int[] learners) =>
        Status = Status with
        {
            Leader = Id(leader),
            IsLeader = leader == 1,
            IsReady = leader > 0,
            Voters = Ids(voters),
            Learners = Ids(learners),
        };

    public void HearAlarm(MemoryAlarms alarms)
    {
        Group.Handle(
            RaftEvent.Of(
                Group.Id,
                new Wetware.Raft.Message
                {
                    Type = MessageType.MsgHeartbeat,
                    From = Id(2),
                    To = Self,
                    Term = new(2),
                    Trouble = (byte)alarms,
                }
            ),
            now: 0
        );
        Group.Tick(now: 0);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_board")]
    private static extern ref StatusBoard BoardOf(RaftGroup group);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_changed")]
    private static extern ref ChangeSignal Changed(StatusBoard board);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_membersChanged")]
    private static extern ref ChangeSignal MembersChanged(StatusBoard board);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void Set(StatusBoard board, GroupStatus topology, (LogIndex, LogIndex, ulong) progress);
}
