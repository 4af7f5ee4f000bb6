using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>
/// A leader remembers the latest report of each current member. It forgets reports from before its election, and those of removed members.
/// </summary>
internal sealed class QuorumTrial
{
    private readonly RawNode _node = Cores.Create(new() { Voters = UpTo(3), Learners = Ids(4) });
    private readonly Dictionary<NodeId, Heard> _heard = UpTo(5).ToDictionary(static id => id, static _ => new Heard());
    private readonly Trial _trial;
    private readonly MemberLiveness _liveness;
    private readonly QuorumMonitor _quorum;
    private int _leadingTicks;
    private bool _wasHindered;

    private QuorumTrial(Trial trial)
    {
        _trial = trial;
        _liveness = new(GroupInfo.First, _node, trial);
        _quorum = new(GroupInfo.First, _node, _liveness, KnownMember.GoneTicks, trial);
    }

    private bool Leads => _node.SoftState.Role == Role.Leader;

    public static void Quorum(Trial trial)
    {
        var run = new QuorumTrial(trial);
        for (var step = 0; step < 100; step++)
        {
            run.Change(Id(trial.Between(2, 5)));
            run.Check(run.Tick());
        }
    }

    private void Change(NodeId id)
    {
        var heard = _heard[id];
        var progress = _node.Core.Tracker.Find(id);
        switch (Leads ? _trial.Between(1, 20) : 0)
        {
            case 0:
                _node.Elect();
                break;
            case 1:
                _node.Depose();
                break;
            case < 6:
                var type = _trial.Pick(
                    ConfChangeType.AddNode,
                    ConfChangeType.AddNode,
                    ConfChangeType.AddLearnerNode,
                    ConfChangeType.RemoveNode
                );
                _node.ApplyConfChange(
                    _node.ConfState.IsJoint
                        ? ConfChangeV2.Leave
                        : new(_trial.Pick(ConfChangeTransition.Auto, ConfChangeTransition.JointExplicit), [new(type, id)], default)
                );
                break;
            case < 9:
                progress?.MaybeUpdate(_node.LastIndex);
                progress?.Regress(_trial.Pick(_node.Applied, _node.LastIndex), _node.LastIndex);
                break;
            case < 14:
                heard.Fault = _trial.Pick(DiskFault.None, DiskFault.None, DiskFault.Full, DiskFault.Stalled);
                _quorum.Hear(id, heard.Fault.Value);
                break;
            default:
                _quorum.HearSpent(id, heard.IsSpent = _trial.Chance());
                _quorum.HearStarved(id, heard.IsStarved = _trial.Chance());
                _liveness.Hear(id, heard.Departure = _trial.Vary(0.3, Departure.None, Departure.Stopping));
                break;
        }
    }

    /// <summary>
    /// Runs one tick. Returns the names of the log messages that are expected for members that have begun to repair their logs.
    /// </summary>
    private string Tick()
    {
        var messages = "";
        foreach (var id in Ids(2, 3, 4, 5))
        {
            if (!Leads || _node.Core.Tracker.Find(id) is not { } progress)
            {
                _heard[id] = new();
                continue;
            }

            progress.RecentActive = _trial.Chance(0.4);
            _heard[id].Silent = progress.RecentActive ? 0 : _heard[id].Silent + 1;
            messages += progress.RepairsUpTo > LogIndex.Zero && !_heard[id].Repairs ? "MemberIsOld " : "";
            _heard[id].Repairs = progress.RepairsUpTo > LogIndex.Zero;
        }

        _leadingTicks = Leads ? _leadingTicks + 1 : 0;
        _liveness.Own = _heard[Self].Departure = _trial.Vary(0.1, Departure.None, Departure.Leaving);
        _liveness.Tick();
        _quorum.Tick();
        return messages;
    }

    private void Check(string messages)
    {
        foreach (var (id, heard) in _heard)
        {
            Expect.Equal(
                (heard.Silent, heard.Departure, heard.Fault ?? default),
                (_liveness.SilentTicks(id), _liveness.DepartureOf(id), _quorum.FaultOf(id))
            );
            Expect.Equal(
                heard switch
                {
                    { Fault: null } or { Stores: false } => VoterHealth.Unfit,
                    { Departure: not Departure.None } => VoterHealth.Stopping,
                    _ => heard.IsStarved ? VoterHealth.Starved : VoterHealth.Healthy,
                },
                _quorum.HealthOf(id)
            );
        }

        var voters = _node.ConfState.Voters;
        var isHindered =
            _heard.Values.Any(static one => one.Fault > DiskFault.None)
            && !(voters.Most(id => _heard[id].Stores) && _node.ConfState.VotersOutgoing.DefaultIfEmpty(Self).Most(id => _heard[id].Stores));
        Expect.Equal(_leadingTicks, _liveness.LeadingTicks);
        Expect.Equal(_heard.Values.Any(static one => one.Departure != Departure.None), _liveness.HasDepartures);
        Expect.Equal(voters.Most(id => _heard[id].Drains), _quorum.CanDrain);
        Expect.Equal(!voters.Most(id => _heard[id] is { Drains: true, IsSpent: false }), _quorum.IsSpent);
        Expect.Equal(isHindered, _quorum.Hindrance is not null);
        Expect.Equal(
            (
                messages
                + (
                    isHindered == _wasHindered || !Leads ? ""
                    : isHindered ? "QuorumHindered"
                    : "QuorumStoresAgain"
                )
            ).Trim(),
            _trial.TakeLog()
        );
        _wasHindered = isHindered;
    }

    private sealed class Heard
    {
        public DiskFault? Fault { get; set; }

        public Departure Departure { get; set; }

        public int Silent { get; set; }

        public bool IsSpent { get; set; }

        public bool IsStarved { get; set; }

        public bool Repairs { get; set; }

        public bool Drains => Silent < KnownMember.GoneTicks && Fault != DiskFault.Stalled;

        public bool Stores => Drains && Fault != DiskFault.Full;
    }
}
