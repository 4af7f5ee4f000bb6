using Wetware.Client;
using Wetware.Core;
using Wetware.Linearizability;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Makes the generated calls, and keeps their histories. Each write has its call's id as its value.</summary>
internal sealed class Workload(SimulatedCluster cluster, Entries entries, Watchers watchers)
{
    private const string LockName = "turn";

    private readonly Recorder<MapCall<string, long>, object?> _keys = new();
    private readonly Recorder<CounterCall, long?> _tally = new();
    private readonly Effects _results = new(WebCopy.Results);
    private readonly Effects _receipts = new(Tally.Receipts);
    private readonly HashSet<long> _turns = [];
    private int _calls;

    /// <summary>Returns whether the call has succeeded.</summary>
    public async Task<bool> RunAsync(Call call)
    {
        var id = ++_calls;
        var key = $"{Watchers.Prefix}{call.Number / 40}";
        var outcome = call.Kind switch
        {
            CallKind.Get => await RecordAsync(_keys.Begin(id, MapCall<string, long>.Get(key)), async () =>
                (object?)await GetAsync(call, key)
            ),
            CallKind.Put => await RecordAsync(_keys.Begin(id, MapCall<string, long>.Put(key, id)), () => PutAsync(call, key, id)),
            CallKind.Swap => await TryAsync(() => SwapAsync(call, key, id)),
            CallKind.Publish => await TryAsync(() => PublishAsync(call, id)),
            CallKind.Add => await RecordAsync(_tally.Begin(id, CounterCall.Add(1)), () => CallMachineAsync(call, id)),
            CallKind.Count => await RecordAsync(_tally.Begin(id, CounterCall.Read()), () => CallMachineAsync(call, id)),
            _ => await TryAsync(() =>
                entries.CallAsync(
                    call with
                    {
                        Entry = call.Entry == Entry.Embedded ? Entry.Embedded : Entry.ImpatientClient,
                    },
                    TakeTurnAsync
                )
            ),
        };
        (
            call.Kind == CallKind.Publish ? _results
            : call.Kind == CallKind.Add ? _receipts
            : null
        )?.Note(id, outcome);
        return outcome == CallOutcome.Known;

        async Task<CallOutcome> TryAsync(Func<Task> work)
        {
            var began = cluster.Elapsed;
            try
            {
                await work();
                return CallOutcome.Known;
            }
            catch (WetwareException failure)
            {
                var text = $"call {id} of {began.TotalSeconds:F3}, {call.Kind} through {call.Entry}: {failure.Reason}";
                cluster.Log($"{text}: {failure.Message}");
                return OutcomeOf(call, failure) ?? throw new Violation($"{text} is not expected: {failure}");
            }
            catch (ObjectDisposedException) when (call.Entry == Entry.Embedded)
            {
                // The call has outlived its node.
                return CallOutcome.Unknown;
            }
        }

        async Task<CallOutcome> RecordAsync<TInput, TOutput>(PendingCall<TInput, TOutput> pending, Func<Task<TOutput>> work)
        {
            var ended = await TryAsync(async () => pending.Complete(await work()));
            if (ended == CallOutcome.Failed)
            {
                pending.Fail();
            }

            return ended;
        }
    }

    /// <summary>Returns a description of what is still missing; null if nothing is.</summary>
    public async Task<string?> AuditAsync(WetwareSession session) =>
        await _results.AuditAsync(session) ?? await _receipts.AuditAsync(session);

    public void CheckHistories()
    {
        Model.Map<string, long>().Check(_keys.ToHistory()).EnsureLinearizable();
        Model.Counter().Check(_tally.ToHistory()).EnsureLinearizable();
    }

    /// <summary>
    /// Whether a call with this error has failed or has an unknown outcome, according to the manual; null if the call must not get this
    /// error.
    /// </summary>
    private static CallOutcome? OutcomeOf(Call call, WetwareException failure) =>
        failure.Reason switch
        {
            FailureReason.Unavailable or FailureReason.TimedOut or FailureReason.Exhausted => CallOutcome.Failed,
            FailureReason.OutcomeUnknown or FailureReason.Storage => CallOutcome.Unknown,
            FailureReason.Closed when call.Entry == Entry.Embedded => CallOutcome.Unknown,
            FailureReason.Conflict when call.Kind is CallKind.Swap or CallKind.Lock => CallOutcome.Failed,
            _ => null,
        };

    private static long? NumberOf(byte[]? bytes) => bytes is null ? null : BitConverter.ToInt64(bytes);

    private static ReadOnlyMemory<byte> BytesOf(long number) => BitConverter.GetBytes(number);

    private async Task<long?> GetAsync(Call call, string key) =>
        NumberOf(
            call.Entry == Entry.Http
                ? await entries.SendAsync(call, 0, HttpMethod.Get, $"keys/{key}")
                : (await entries.CallAsync(call, session => session.Keys.GetAsync(key)))?.Value.ToArray()
        );

    private async Task<object?> PutAsync(Call call, string key, long id)
    {
        if (call.Entry == Entry.Http)
        {
            await entries.SendAsync(call, id, HttpMethod.Put, $"keys/{key}");
        }
        else
        {
            watchers.Expect(await entries.CallAsync(call, session => session.Keys.PutAsync(key, BytesOf(id))));
        }

        return null;
    }

    private async Task SwapAsync(Call call, string key, int id)
    {
        if (await entries.CallAsync(call, session => session.Keys.GetAsync(key)) is not { } seen)
        {
            return;
        }

        var pending = _keys.Begin(id, MapCall<string, long>.CompareAndSwap(key, BitConverter.ToInt64(seen.Value.Span), id));
        try
        {
            await entries.CallAsync(call, session =>
                session.Queues.Transaction().Expect(key, seen.Revision).Put(key, BytesOf(id)).CommitAsync().AsTask()
            );
            pending.Complete(true);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            pending.Complete(false);
        }
        catch (WetwareException failure) when (OutcomeOf(call, failure) == CallOutcome.Failed)
        {
            pending.Fail();
            throw;
        }
    }

    private Task PublishAsync(Call call, long id) =>
        call.Entry == Entry.Http
            ? entries.SendAsync(call, id, HttpMethod.Post, $"queues/{WebCopy.Jobs}/messages")
            : entries.CallAsync(call, async session => await (await session.Queues.FindAsync(WebCopy.Jobs)).PublishAsync(BytesOf(id)));

    private async Task<long?> CallMachineAsync(Call call, long id)
    {
        var adds = call.Kind == CallKind.Add;
        if (call.Entry == Entry.Http)
        {
            return NumberOf(await entries.SendAsync(call, id, HttpMethod.Post, $"machines/{Tally.Name}/{(adds ? "commands" : "queries")}"));
        }

        return NumberOf(
            await entries.CallAsync(call, async session =>
                adds
                    ? await session.Machines.Get(Tally.Name).ExecuteAsync(BytesOf(id).Span)
                    : await session.Machines.Get(Tally.Name).QueryAsync([])
            )
        );
    }

    /// <summary>Increments a key under a lock. Only the lock keeps two callers from writing the same number.</summary>
    private async Task<bool> TakeTurnAsync(WetwareSession session)
    {
        await using var held = await session.Locks.TryAcquireAsync(
            LockName,
            TimeSpan.FromSeconds(5),
            new() { TimeToLive = TimeSpan.FromSeconds(2) }
        ) ?? throw new WetwareException(FailureReason.Conflict, "the lock stayed taken");
        var turn = 1 + (NumberOf((await session.Keys.GetAsync(LockName))?.Value.ToArray()) ?? 0);
        await Task.Delay(Random.Shared.Next(50));
        await session.Queues.Transaction().ExpectLock(held).Put(LockName, BytesOf(turn)).CommitAsync();
        Violation.Unless(_turns.Add(turn), $"two holders of the lock wrote turn {turn}");
        return true;
    }
}
