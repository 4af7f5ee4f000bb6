using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Linearizability;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// The operations of a group's clients, with their positions in the log. It checks that they are linearizable in that order, which serves
/// as a certificate and makes a search unnecessary.
/// </summary>
internal sealed class Testimony<TState, TInput, TOutput>(Model<TState, TInput, TOutput> model)
{
    private readonly List<Operation<TInput, TOutput>> _operations = [];
    private readonly List<ulong> _indexes = [];
    private long _events;

    public long Answered { get; private set; }

    public TInput this[int id] => _operations[id].Input;

    public int Invoke(int client, TInput call)
    {
        _indexes.Add(0);
        _operations.Add(new(client, call, default, _events++, 0, CallOutcome.Unknown));
        return _operations.Count - 1;
    }

    /// <summary>Records the operation's position in the log. Returns false if a different position is already recorded.</summary>
    public bool Place(int id, LogIndex index)
    {
        if (_indexes[id] == 0)
        {
            _indexes[id] = index.Value;
        }

        return _indexes[id] == index.Value;
    }

    public void Return(int id, TOutput output)
    {
        Invariant.Check(_operations[id].Outcome == CallOutcome.Unknown, "an operation returned twice");
        Answered++;
        _operations[id] = _operations[id] with { Output = output, Returned = _events++, Outcome = CallOutcome.Known };
    }

    /// <summary>Checks the answers without the positions in the log.</summary>
    public CheckResult Search() => model.Check(_operations, new() { Timeout = TimeSpan.FromSeconds(20) });

    /// <summary>Checks the answers against the order in the log. Returns a description of the fault, or null.</summary>
    public string? Check()
    {
        var placed = new List<Certified<TInput, TOutput>>(_operations.Count);
        for (var id = 0; id < _operations.Count; id++)
        {
            if (_indexes[id] != 0)
            {
                placed.Add(new(_operations[id], _indexes[id]));
            }
            else if (_operations[id].Outcome == CallOutcome.Known)
            {
                return $"'{_operations[id]}' was answered and stands nowhere in the log";
            }
        }

        // Either the certificate or the answers are wrong. The search decides which.
        return Certificate.FindFault<TState, TInput, TOutput>(model, CollectionsMarshal.AsSpan(placed)) is { } fault
            ? $"certificate: {fault}; search: {Search().Verdict}"
            : null;
    }
}
