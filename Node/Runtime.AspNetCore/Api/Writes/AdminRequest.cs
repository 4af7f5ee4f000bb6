using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>
/// A request that manages a queue, possibly with several commands. One command carries the idempotency key, and so records the request: the
/// first command if a retry could destroy newer data, otherwise the last. If no command can carry the key, as when the request changes
/// nothing, an empty transaction does.
/// </summary>
internal abstract class AdminRequest(ApiCall call)
{
    protected ApiCall Call => call;

    /// <summary>
    /// Finds the request's intent: the ids of the objects to remove. They are recorded, so that a retry does not remove newer objects with
    /// the same name. Null if the request only sets a state, so that repeating it destroys nothing.
    /// </summary>
    protected virtual Func<Task<ulong[]>>? Resolve => null;

    /// <summary>The partition to which the request is limited; null for all partitions.</summary>
    protected virtual int? Partition => null;

    /// <summary>
    /// The reply to the command that both recorded the request and did its first step, in this or an earlier attempt; null if there was no
    /// such command.
    /// </summary>
    protected QueueReply? Begun { get; private set; }

    public async Task<Reply> RunAsync()
    {
        try
        {
            return call.IdempotencyKey is { } key
                ? await RunOnceAsync(key)
                : await ApplyAsync(Resolve is { } resolve ? await resolve() : [], once: null);
        }
        catch (WetwareException failure)
            when (failure.Reason == FailureReason.Exhausted && Resolve is not null && call.IdempotencyKey is not null)
        {
            throw new WetwareException(
                failure.Reason,
                $"{failure.Message}; without an Idempotency-Key, this request needs no room",
                failure
            )
            {
                Limit = failure.Limit,
            };
        }
    }

    /// <summary>
    /// Executes the request up to and including the command that carries the idempotency key. If that command records no response,
    /// <see cref="ApplyAsync"/> does the rest.
    /// </summary>
    /// <returns>The result of <see cref="IdempotentRequest.ExecuteAsync"/>; null if there is no such command.</returns>
    protected abstract Task<QueueReply?> DecideAsync(IdempotentRequest once);

    /// <summary>Completes the response that was recorded before its command ran, with results from the command's reply.</summary>
    protected virtual Reply Complete(Reply planned, QueueReply done) => planned;

    /// <summary>Executes the request with any number of commands. It can run more than once.</summary>
    /// <param name="intent">The result of <see cref="Resolve"/>.</param>
    /// <param name="once">The request's idempotency key; null if its commands carry none.</param>
    protected abstract Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once);

    protected static ulong Pack(GroupId group, QueueId queue) => (group.Value << 32) | queue.Value;

    protected static QueueId Unpack(ulong packed) => new((uint)packed) { Group = new(packed >> 32) };

    private static bool IsResult(WetwareException failure) =>
        failure is { Reason: FailureReason.Conflict or FailureReason.NotFound } and not KeyReusedException;

    private async Task<Reply> RunOnceAsync(string key)
    {
        var hashed = RequestHash.Of(key, "manage", Convert.ToHexString(call.Hash()));
        var once = new IdempotentRequest(call.Commands, hashed, () => call.Account.RecentGroupsAsync(call.Name(), Partition, call.Stop));
        var record = await once.RecallAsync(call.Stop) ?? await BeginAsync(once);
        var note = RequestNote.Decode(record.Note.Span);
        Begun = note.IsBegun ? record : null;
        var reply = note.Reply is null ? await ContinueAsync(once, note.Intent) : Complete(note.Reply, record);
        return reply with { IsReplayed = record.IsReplayed };
    }

    /// <summary>Starts the request and records it. If a concurrent attempt has recorded it first, returns that attempt's record.</summary>
    private async Task<QueueReply> BeginAsync(IdempotentRequest once)
    {
        try
        {
            if (await DecideAsync(once) is { Note.IsEmpty: false } done)
            {
                return done;
            }

            return Resolve is { } resolve
                ? await once.RecordAsync(new RequestNote(null, await resolve()).Encode(), call.Stop)
                : await RememberAsync(once, await ApplyAsync([], once));
        }
        catch (WetwareException failure) when (IsResult(failure))
        {
            return await RememberAsync(once, Reply.Of(Problem.Of(failure)!));
        }
    }

    private async Task<Reply> ContinueAsync(IdempotentRequest once, ulong[] intent)
    {
        var refusal = once.Part("refusal");
        if (await refusal.RecallAsync(call.Stop) is not { } record)
        {
            try
            {
                return await ApplyAsync(intent, once);
            }
            catch (WetwareException failure) when (IsResult(failure))
            {
                record = await RememberAsync(refusal, Reply.Of(Problem.Of(failure)!));
            }
        }

        return RequestNote.Decode(record.Note.Span).Reply!;
    }

    /// <summary>Records the response for retries. A failure to store it is ignored, because the request already has its result.</summary>
    private async Task<QueueReply> RememberAsync(IdempotentRequest once, Reply reply)
    {
        var note = new RequestNote(reply).Encode();
        try
        {
            return await once.RecordAsync(note, call.Stop);
        }
        catch (Exception failure) when (failure is (WetwareException and not KeyReusedException) or OperationCanceledException)
        {
            return new() { Note = note };
        }
    }
}
