using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Three voters, of which a holder and a victim commit entries that the straggler lacks. The victim restarts from an old copy of its disk.
/// Its catch-up is interrupted at random messages, by new terms and by further losses. Then it may vote with the straggler.
/// </summary>
/// <remarks>The trial has no model of the voting rules. It checks their purpose: each leader has all committed entries.</remarks>
internal sealed class RollbackTrial(ulong seed)
{
    private const int Holder = 0;
    private const int Victim = 1;
    private const int Straggler = 2;
    private const int ElectionTicks = 5;

    /// <summary>More messages than any step causes.</summary>
    private const int AllMessages = 1_000;

    private readonly MemoryStorage[] _disks = [new(), new(), new()];
    private readonly RawNode[] _nodes = new RawNode[3];
    private readonly Queue<Message> _network = new();
    private readonly Ready _ready = new();
    private Prng _random = new(seed);
    private (LogIndex Index, Term Term) _committed = (new(1), new(1));
    private LogIndex? _stragglerEnd;
    private bool _isHolderDown;
    private bool _victimKnowsLoss;

    /// <summary>The first moment at which the victim trusts its log again is the most dangerous one to lose the holder.</summary>
    private bool IsDebtPaid => _victimKnowsLoss && !_nodes[Victim].IsRepairing;

    public void Run()
    {
        for (var member = Holder; member <= Straggler; member++)
        {
            _disks[member].Install(new(new(new(1), new(1), new() { Voters = [IdOf(Holder), IdOf(Victim), IdOf(Straggler)] }), default));
            _disks[member].SetHardState(new(new(1), default, new(1)));
            Start(member);
        }

        ElectHolder();
        Deliver(AllMessages);
        var copy = (End: _disks[Victim].LastIndex, State: _disks[Victim].HardState);
        CommitWithoutStraggler();
        Truncate(Victim, copy.End);
        _disks[Victim].SetHardState(copy.State);
        Start(Victim);
        for (var round = _random.Between(0, 10); round > 0 && !IsDebtPaid; round--)
        {
            Interrupt(copy.End);
            Tick(Holder);
            for (var left = _random.Between(0, 30); left > 0 && !IsDebtPaid; left--)
            {
                Deliver(1);
            }
        }

        // A victim that knows of its loss must wait for as long as it takes. Otherwise, only the holder's answer to the roll call protects
        // the entries, for ten election timeouts.
        _isHolderDown = _victimKnowsLoss;
        var isDamaged = _random.Chance(0.3);
        var lostUpTo = isDamaged ? _disks[Holder].LastIndex : default;
        if (isDamaged)
        {
            Truncate(Holder, copy.End);
        }

        Start(Holder, lostUpTo);
        Pass(timeouts: _isHolderDown ? 15 : 8, Victim, Straggler);
        if (!isDamaged)
        {
            Heal();
        }
    }

    private static NodeId IdOf(int member) => new((ulong)member + 1);

    private void CommitWithoutStraggler()
    {
        var count = _random.Between(2, 16);
        _stragglerEnd = _nodes[Holder].LastIndex + _random.Below((ulong)count);
        for (var i = 0; i < count; i++)
        {
            _nodes[Holder].Propose("command"u8.ToArray());
            Work(Holder);
            Deliver(AllMessages);
        }

        _committed = (_nodes[Holder].HardState.Commit, _nodes[Holder].HardState.Term);
        TrialFailure.UnlessLive(_committed.Index == _nodes[Holder].LastIndex);
    }

    private void Interrupt(LogIndex copyEnd)
    {
        if (_random.Chance(0.25))
        {
            Start(Holder);
            ElectHolder();
        }
        else if (_nodes[Victim].IsRepairing && _random.Chance(0.6))
        {
            Truncate(Victim, copyEnd + _random.Below(_disks[Victim].LastIndex - copyEnd + 1));
            Start(Victim);
        }
    }

    private void Heal()
    {
        _isHolderDown = false;
        _stragglerEnd = null;
        for (var timeouts = 0; Array.Exists(_nodes, node => node.IsRepairing || node.HardState.Commit <= _committed.Index); timeouts++)
        {
            TrialFailure.UnlessLive(timeouts < 100);
            Pass(timeouts: 1, Holder, Victim, Straggler);
        }
    }

    private void Truncate(int member, LogIndex last) => _disks[member].Truncate(last.Next);

    private void Start(int member, LogIndex lostUpTo = default)
    {
        _network.Clear();
        _nodes[member] = new(
            new()
            {
                Id = IdOf(member),
                Storage = _disks[member],
                Seed = _random.Next(),
                ElectionTicks = ElectionTicks,
                CheckQuorum = false,
                AsksAfterRestart = true,
                SkipsTerms = true,
                LostUpTo = lostUpTo,

                // With one entry in each append, a catch-up can stop anywhere.
                MessageBytesMax = 1,
                InflightMessagesMax = _random.Between(1, 3),
            }
        );
    }

    /// <summary>Stops at the vote that elects the holder, before its first append arrives.</summary>
    private void ElectHolder()
    {
        // The others would time out. While they claim to have a leader, the holder's roll call waits.
        _nodes[Victim].ForgetLeader();
        _nodes[Straggler].ForgetLeader();

        // At the first start, the others need a tick for their roll calls.
        if (_stragglerEnd is null)
        {
            Tick(Victim);
            Tick(Straggler);
        }

        for (var steps = 0; _nodes[Holder].SoftState.Role != Role.Leader; steps++)
        {
            TrialFailure.UnlessLive(steps < AllMessages);
            if (_network.Count == 0)
            {
                Tick(Holder);
            }

            Deliver(1);
        }
    }

    private void Pass(int timeouts, params int[] members)
    {
        for (var tick = 0; tick < timeouts * ElectionTicks; tick++)
        {
            Array.ForEach(members, Tick);
            Deliver(AllMessages);
        }
    }

    private void Tick(int member)
    {
        _nodes[member].Tick();
        _nodes[member].ForgetSilentLeader();
        Work(member);
    }

    private void Deliver(int count)
    {
        for (var i = 0; i < count && _network.TryDequeue(out var message); i++)
        {
            var to = (int)message.To.Value - 1;
            var isWithheld = to == Straggler && _stragglerEnd is { } end && message.Entries.Span is [.., var last] && last.Index > end;
            if (!isWithheld && !(to == Holder && _isHolderDown))
            {
                _nodes[to].Step(message);
                Work(to);
            }
        }
    }

    private void Work(int member)
    {
        var node = _nodes[member];
        var disk = _disks[member];
        while (node.HasReady)
        {
            node.Ready(_ready);
            disk.Append(_ready.Entries.Span);
            disk.SetHardState(_ready.HardState.IsEmpty ? disk.HardState : _ready.HardState);
            foreach (var message in _ready.Messages)
            {
                _network.Enqueue(message with { Entries = message.Entries.ToArray() });
            }

            node.Advance();
        }

        _victimKnowsLoss |= member == Victim && node.IsRepairing;
        var hasCommitted = disk.Term(_committed.Index, out var term) == LogRead.Ok && term == _committed.Term;
        TrialFailure.Unless(hasCommitted || node.SoftState.Role != Role.Leader, "a leader with all committed entries", "after a rollback");
    }
}
