using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;
using Wetware.Linearizability;

namespace Wetware.Fuzz.EndToEnd.Drills.Serializability;

/// <summary>
/// Conditional transactions over keys and queues. One model has the whole state, so a linearizable history is strictly serializable. A read
/// returns the id of the transaction that last wrote the key. A transaction returns the offsets of its two messages, or -1 after a
/// conflict.
/// </summary>
internal sealed class Transactions(WetwareSession session, MessageQueue journal, MessageQueue[] lanes)
{
    private readonly Recorder<Transaction, (long, long)> _history = new();
    private int _ids;

    public async Task RunAsync(int client, Prng random, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var (condition, first) = (random.Between(0, Transaction.Keys - 1), random.Between(0, Transaction.Keys - 1));
            await TransactAsync(client, Interlocked.Increment(ref _ids), condition, first);
            await Task.Delay(random.Between(0, 200), CancellationToken.None);
        }
    }

    /// <summary>Commits the last transaction, and checks the history.</summary>
    public async Task<CheckResult> EndAsync()
    {
        await TransactAsync(0, Transaction.LastId, 0, 0);
        var model = Model.Create<State, Transaction, (long, long)>(new([.. new int[Transaction.Keys]], [0, 0]), Step);
        return (model with { IsReadOnly = static call => call.Id == 0 }).Check(_history.ToHistory());
    }

    private static (State, (long, long)) Step(State state, Transaction call)
    {
        var (ids, lengths) = state;
        if (call.Id == 0 || ids[call.Condition] != call.Expected)
        {
            return (state, (call.Id == 0 ? ids[call.Condition] : -1, 0));
        }

        var next = new State(
            ids.SetItem(call.First, call.Id).SetItem(call.Second, call.Id),
            lengths.SetItem(call.Lane, lengths[call.Lane] + 1)
        );
        return (next, (lengths.Sum(), lengths[call.Lane]));
    }

    private async Task TransactAsync(int client, int id, int condition, int first)
    {
        var read = _history.Begin(client, new(0, condition));
        var entry = await session.Keys.GetAsync($"k/{condition}");
        var call = new Transaction(
            id,
            condition,
            entry is null ? 0 : BitConverter.ToInt32(entry.Value.Span),
            first,
            (first + 1) % Transaction.Keys
        );
        read.Complete((call.Expected, 0));
        var write = _history.Begin(client, call);
        try
        {
            var published = await session
                .Queues.Transaction()
                .Expect($"k/{condition}", entry?.Revision ?? 0)
                .Put($"k/{call.First}", BitConverter.GetBytes(id))
                .Put($"k/{call.Second}", BitConverter.GetBytes(id))
                .Publish(journal, call.Encode())
                .Publish(lanes[call.Lane], call.Encode())
                .CommitAsync();
            write.Complete(((long)published[0].Offset, (long)published[1].Offset));
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.OutcomeUnknown)
        {
            if (failure.Reason == FailureReason.Conflict)
            {
                write.Complete((-1, 0));
            }
        }
    }

    private sealed record State(ImmutableArray<int> Ids, ImmutableArray<long> LaneLengths);
}
