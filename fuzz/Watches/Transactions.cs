using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;
using Wetware.Linearizability;

namespace Wetware.Fuzz.Watches;

/// <summary>
/// Conditional transactions over keys and a queue. One model has the whole state, so a linearizable history is strictly serializable. A
/// read returns an id, and a transaction its place in the journal, or -1 after a conflict.
/// </summary>
internal sealed class Transactions(WetwareSession session, MessageQueue journal)
{
    private readonly Recorder<Transaction, long> _history = new();
    private int _ids;

    public async Task RunAsync(int client, Prng random, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var (condition, first) = (random.Between(0, Transaction.Keys - 1), random.Between(0, Transaction.Keys - 1));
            await TransactAsync(client, Interlocked.Increment(ref _ids), condition, first);
            await Task.Delay(random.Between(0, 10), CancellationToken.None);
        }
    }

    /// <summary>Commits the last transaction, and checks the history.</summary>
    public async Task<CheckResult> EndAsync()
    {
        await TransactAsync(0, Transaction.LastId, 0, 0);
        var initial = ((ImmutableArray<int>)[.. new int[Transaction.Keys]], 0L);
        var model = Model.Create<(ImmutableArray<int> Ids, long Length), Transaction, long>(initial, static (state, call) => call.Id == 0
                ? (state, state.Ids[call.Condition])
            : state.Ids[call.Condition] != call.Expected ? (state, -1)
            : ((state.Ids.SetItem(call.First, call.Id).SetItem(call.Second, call.Id), state.Length + 1), state.Length));
        return (model with { IsReadOnly = static call => call.Id == 0 }).Check(_history.ToHistory());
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
        read.Complete(call.Expected);
        var write = _history.Begin(client, call);
        try
        {
            var published = await session
                .Queues.Transaction()
                .Expect($"k/{condition}", entry?.Revision ?? 0)
                .Put($"k/{call.First}", BitConverter.GetBytes(id))
                .Put($"k/{call.Second}", BitConverter.GetBytes(id))
                .Publish(journal, call.Encode())
                .CommitAsync();
            write.Complete((long)published[0].Offset);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.OutcomeUnknown)
        {
            if (failure.Reason == FailureReason.Conflict)
            {
                write.Complete(-1);
            }
        }
    }
}
