using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Runs a random sequence of operations (a program) on a log and on its model. Stores all states that a crash may leave: the last
/// acknowledged one, and the state after each unacknowledged change since.
/// </summary>
internal sealed class LogProgram
{
    public const int Groups = 3;

    private const int KindsWithoutFlush = 14;

    private readonly int _length;
    private Prng _prng;
    private int _turn;

    public LogProgram(ulong seed, int length)
    {
        _prng = new(seed);
        _length = length;
        Possible = [ImmutableArray.Create(Enumerable.Repeat(new ModelGroup(), Groups).ToArray())];
    }

    /// <summary>The acknowledged state, and then the state after each later change. A recovered log must equal one of them.</summary>
    public List<ImmutableArray<ModelGroup>> Possible { get; }

    public ImmutableArray<ModelGroup> Current => Possible[^1];

    /// <summary>Whether it also changes the log while segments are freed, as a node does.</summary>
    public bool Overlaps { get; init; }

    public bool IsDone => _turn >= _length;

    public static GroupLog Group(WriteAheadLog log, int i) => log.Group(new((ulong)i + 1));

    /// <summary>Runs the program to its end, or until the disk throws.</summary>
    public void Run(WriteAheadLog log)
    {
        while (!IsDone)
        {
            _turn++;
            Step(log, _prng.Below(20));
            if (Overlaps && _prng.Chance(0.5) && log.Room.BeginReclaim())
            {
                Step(log, _prng.Below(KindsWithoutFlush));
                log.Room.RunReclaim();
                log.Room.EndReclaim(isDone: true);
            }
        }

        Commit(log);
    }

    public void Commit(WriteAheadLog log)
    {
        log.Commit();
        LogInvariants.Check(log);
        Acknowledge(Current);
    }

    public void Acknowledge(ImmutableArray<ModelGroup> state)
    {
        Possible.Clear();
        Possible.Add(state);
    }

    /// <summary>The index of the possible state that a recovered log shows; -1 for none.</summary>
    public int Find(WriteAheadLog log)
    {
        LogInvariants.Check(log);
        return Possible.FindLastIndex(state => Enumerable.Range(0, Groups).All(i => state[i].Matches(Group(log, i))));
    }

    private void Step(WriteAheadLog log, ulong kind)
    {
        var i = (int)_prng.Below(Groups);
        var group = Group(log, i);
        var model = Current[i];
        switch (kind)
        {
            case < 8:
                AppendSome(group, i, model.Last + 1, Math.Max(1, model.LastTerm + (_prng.Chance(0.2) ? 1UL : 0)));
                break;
            case < 10 when model.Entries.Length > 0:
                // The entries of a new leader conflict with the end of the log.
                AppendSome(group, i, model.Last - _prng.Below(Math.Min(4, (ulong)model.Entries.Length)), model.LastTerm + 1);
                break;
            case < 12:
                var state = new HardState(
                    new(model.HardState.Term.Value + _prng.Below(2)),
                    new(1 + _prng.Below(3)),
                    new(model.Offset + _prng.Below(2))
                );
                state = _prng.Chance(0.5) ? state : state with { LostUpTo = new(1 + _prng.Below(3)), LostIn = new(1 + ((ulong)_turn % 2)) };
                // The hard state is written as two records, and a crash may keep only the first.
                var (lostUpTo, lostIn) = (state.LostUpTo, state.LostIn);
                Change(i, model with { HardState = model.HardState with { LostUpTo = lostUpTo, LostIn = lostIn } });
                Change(i, model with { HardState = state });
                group.SetHardState(state);
                break;
            case < 13 when model.Entries.Length > 0:
                var through = model.Offset + 1 + _prng.Below((ulong)model.Entries.Length);
                Change(i, model.Compact(through));
                group.Compact(new(through));
                break;
            case < KindsWithoutFlush:
                Install(log, i, model);
                break;
            case < 16:
                Commit(log);
                log.Room.Reclaim();
                break;
            case < 17:
                Commit(log);
                log.Room.MoveOldest(_prng.Chance(0.5) ? 500 : long.MaxValue);
                Commit(log);
                log.Room.Reclaim();
                break;
            default:
                Commit(log);
                break;
        }
    }

    private void Install(WriteAheadLog log, int i, ModelGroup model)
    {
        var (index, term) = (model.Last + 1 + _prng.Below(3), Math.Max(1, model.LastTerm));
        var group = Group(log, i);
        using var writer = log.Snapshots.Begin(group.Id, new(new(index), new(term), ConfState.OfVoters(new NodeId(1), new NodeId(index))));
        writer.Write(Logs.Payload(term, index, (int)_prng.Below(2000)));
        var snapshot = writer.Complete();
        Change(i, model.Install(index, term));
        group.Install(snapshot);
    }

    private void AppendSome(GroupLog group, int i, ulong from, ulong term)
    {
        var count = 1 + _prng.Below(4);
        for (var index = from; index < from + count; index++)
        {
            var bytes = (int)(_prng.Chance(0.1) ? _prng.Below(4000) : _prng.Below(40));
            Change(i, Current[i].Append(index, term, bytes));
            group.Append([Logs.Entry(term, index, bytes)]);
        }
    }

    private void Change(int i, ModelGroup changed) => Possible.Add(Current.SetItem(i, changed));
}
