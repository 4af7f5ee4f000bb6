using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Fuzz.Raft.Members.Model;
using Wetware.Raft;
using static Wetware.Fuzz.Log.TrialFailure;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Takes a member with random options through all roles, beside its model, while its storage and its state machine lag. Each phase leaves
/// some kinds of events out (swarm testing, Groce et al. 2012), so that the others can pile up.
/// </summary>
internal sealed class LockstepTrial
{
    private readonly PeerScript _peers;
    private readonly MemoryStorage _storage;
    private readonly Queue<(HardState State, Snapshot? Snapshot, Entry[] Entries, Message[] After)> _writes = [];
    private readonly Queue<Packet> _applies = [];
    private readonly List<Packet> _delivered = [];
    private Prng _random;
    private Lockstep _pair;

    public LockstepTrial(ulong seed)
    {
        (_random, _peers) = (new(seed), new(~seed));
        _storage = new LoneMember(_random.Next(), isVoter: _random.Chance(0.9)).Storage;
        if (_random.Chance(0.15))
        {
            var founders = _storage.ConfState;
            _storage = new();
            _storage.Offer(new(new(default, default, founders), default));
        }

        _pair = new(Options());
    }

    private ModelMember Model => _pair.Model;

    public void Run()
    {
        Action[] common =
        [
            Answer,
            Answer,
            Answer,
            Answer,
            Answer,
            Take,
            Take,
            Write,
            Write,
            Apply,
            Work,
            Tick,
            Tick,
            Propose,
            Propose,
            Read,
            Sleep,
        ];
        Action[] rare = [Follow, Solicit, AskForEnd, Campaign, Order, Repeat, Compact, Change, CatchUp];
        Action[] openings = [Win, Win, Win, Win, Follow, Campaign, Restart, Wait, CatchUp, Compact];
        if (_random.Chance(0.5))
        {
            Solicit();
        }

        for (var phase = 0; phase < 12; phase++)
        {
            _pair.Raft.HoldsApply = _random.Chance(0.1);
            _random.Pick(openings)();
            Action[] events = [Answer, .. common.Where(_ => _random.Chance(0.6)), .. rare.Where(_ => _random.Chance(0.3))];
            for (var step = 0; step < 30; step++)
            {
                _random.Pick(events)();
            }
        }

        Take();
    }

    private RaftConfig Options()
    {
        var (usesLeases, messageBytes) = (_random.Chance(0.4), _random.Pick(0UL, 20UL, 32UL, 60UL, ulong.MaxValue));
        return new()
        {
            Id = LoneMember.Self,
            Storage = _storage,
            // A candidate sometimes skips a random number of terms. With this seed, that number is never zero, as the model assumes.
            Seed = 1,
            AsyncStorageWrites = true,
            ElectionTicks = _random.Between(4, 7),
            HeartbeatTicks = _random.Between(1, 3),
            LeaseDriftTicks = _random.Between(0, 2),
            ReadMode = usesLeases ? ReadMode.LeaseBased : ReadMode.Safe,
            CheckQuorum = usesLeases || _random.Chance(0.4),
            MessageBytesMax = messageBytes,
            InflightBytesMax = _random.Pick(0UL, messageBytes),
            InflightMessagesMax = _random.Pick(1, 2, 4, 40),
            ApplyingBytesMax = _random.Pick(0UL, 16UL, 52UL, 200UL),
            UncommittedBytesMax = _random.Pick(0UL, 0UL, 20UL, 100UL),
            AlignHeartbeats = _random.Chance(0.5),
            QuietCommits = _random.Chance(0.5),
            ReadsConfirmLeader = _random.Chance(0.5),
            PreVote = _random.Chance(0.6),
            ForwardProposals = _random.Chance(0.7),
            ValidateConfChanges = _random.Chance(0.8),
            StepDownOnRemoval = _random.Chance(0.6),
            StepDownOnStalledStorage = _random.Chance(0.6),
            AsksAfterRestart = _random.Chance(0.5),
            SkipsTerms = _random.Chance(0.6),
            WaitsAlone = _random.Chance(0.3),
        };
    }

    private void Deliver(Packet packet)
    {
        _delivered.Add(packet);
        _pair.Step(packet);
    }

    private void Repeat() =>
        _pair.Step(_delivered.Count > 0 ? _delivered[^_random.Between(1, Math.Min(20, _delivered.Count))] : _peers.Read(Model));

    private void Answer() =>
        Deliver(
            Model.Leading is { } leader ? _peers.FromFollower(Model, leader)
            : Model.Leader != NodeId.None ? _peers.FromLeader(Model)
            : _peers.FromVoter(Model)
        );

    private void Follow() => Deliver(_peers.FromLeader(Model));

    private void Solicit() => Deliver(_peers.FromCandidate(Model));

    private void AskForEnd() =>
        Deliver(
            new(MsgPreVote)
            {
                From = _peers.Peer(),
                Term = 1,
                Context = Message.RollCall,
            }
        );

    private void Read() => Deliver(_peers.Read(Model));

    private void Order() => Deliver(_peers.Order(Model));

    private void Propose() =>
        Deliver(
            new(MsgProp)
            {
                From = _random.Pick(Model.Id, _peers.Peer()),
                Entries = [.. Enumerable.Range(0, _random.Between(1, 3)).Select(_ => _peers.Proposal())],
            }
        );

    private void Tick() => _pair.Both(static raft => raft.Tick(), static model => model.Tick());

    private void Sleep() =>
        _pair.Both(static raft => UnlessLive(raft.TryQuiesce() == raft.IsQuiescent), static model => model.Leading?.TrySleep());

    private void Campaign() => _pair.Both(static raft => raft.Campaign(), static model => model.Election.Campaign(isTransfer: false));

    private void Wait()
    {
        var between = _random.Pick<Action>(Solicit, AskForEnd, Read, Work);
        for (var ticks = _random.Pick(1, 2, 10) * Model.Config.ElectionTicks; ticks > 0; ticks--)
        {
            Tick();
            between();
        }
    }

    private void Win()
    {
        for (var tries = 0; tries < 20 && Model.Leading is null; tries++)
        {
            Work();
            if (Model.Role == Role.Follower)
            {
                Campaign();
            }

            Deliver(Model.Restart.IsRepairing ? _peers.FromLeader(Model) : _peers.FromVoter(Model));
        }
    }

    private void CatchUp()
    {
        foreach (var peer in Model.Leading is null ? [] : Model.Others)
        {
            Deliver(new(MsgAppResp, Model.Log.Last - (_random.Chance(0.15) ? 1UL : 0)) { From = peer, Term = Model.Term });
        }

        Work();
        Work();
        _random.Pick<Action>(Work, Work, Read, Order, Answer, Tick)();
        Sleep();
        Work();
    }

    private void Change()
    {
        var (change, isApplied) = (_peers.Change(leaves: Model.Members.IsJoint), false);
        var removed = change.Changes.Where(static part => part.Type == ConfChangeType.RemoveNode).Select(static part => part.NodeId);
        _pair.Both(
            raft => isApplied = raft.ApplyConfChange(change) is null,
            model =>
            {
                if (isApplied)
                {
                    model.Configure(_pair.Raft.ConfState, [.. removed.Except(_pair.Raft.ConfState.VotersOutgoing)]);
                }
            }
        );
    }

    private void Take()
    {
        var ready = _pair.Take();
        if (ready.NeedsAppend)
        {
            _writes.Enqueue((ready.HardState, ready.Snapshot, ready.Entries.ToArray(), ready.AfterAppend.ToArray()));
        }

        if (ready.NeedsApply)
        {
            _applies.Enqueue(Packet.Of(ready.AfterApply));
        }
    }

    private void Write()
    {
        if (_writes.TryDequeue(out var write))
        {
            _ = write.Snapshot is not null && _storage.Install(write.Snapshot);
            _storage.Append(write.Entries);
            _storage.SetHardState(write.State.IsEmpty ? _storage.HardState : write.State);
            foreach (var message in write.After.Where(static message => message.To == LoneMember.Self))
            {
                _pair.Step(Packet.Of(message));
            }
        }
    }

    private void Apply()
    {
        if (_applies.TryDequeue(out var done))
        {
            _pair.Step(done);
        }
    }

    private void Work()
    {
        Take();
        while (_writes.Count + _applies.Count > 0)
        {
            Write();
            Apply();
        }
    }

    private void Compact()
    {
        var (log, index) = (Model.Log, Math.Min(Model.Log.Applied, _storage.HardState.Commit.Value));
        if (index > log.Offset)
        {
            _storage.Offer(new(new(new(index), log.Entries[(int)index].Term, Model.Members), new byte[1]));
            _storage.Compact(new(index - _random.Below(Math.Min(3, index - log.Offset))));
        }
    }

    /// <summary>
    /// Restarts the member, sometimes after its disk has lost entries. If committed entries are missing, and neither its options nor its
    /// hard state report a loss, the member must refuse to start.
    /// </summary>
    private void Restart()
    {
        var (last, state) = (_storage.LastIndex, _storage.HardState);
        var applied = _storage.Snapshot(out var snapshot) == LogRead.Ok ? snapshot!.Metadata.Index : default;
        if (_random.Chance(0.3))
        {
            _storage.Truncate(applied.Next + _random.Below(last - applied + 1));
        }

        var options = Options() with { Applied = applied };
        UnlessExactly(Starts(options), state.Commit <= _storage.LastIndex || state.LostUpTo > LogIndex.Zero);
        options = options with { LostUpTo = last > state.Commit ? last : state.Commit };
        Unless(!Starts(options with { Applied = state.Commit.Next }));
        _pair = new(options);
        _storage.SetHardState(_pair.Raft.HardState);
        _peers.Restart(Model);
        _writes.Clear();
        _applies.Clear();
        _delivered.Clear();

        static bool Starts(RaftConfig config) => !Throws<InconsistentStorageException>(() => _ = new RawNode(config));
    }
}
