using System.Buffers.Text;
using System.Text;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>What the cluster knows about a request with an idempotency key.</summary>
/// <param name="Revision">The revision of the replicated key that holds the record.</param>
/// <param name="Reply">The response; null until it is stored.</param>
/// <param name="Intent">
/// Until the response is stored: the ids that the first attempt has chosen and every retry must reuse, such as a command's session and
/// sequence number, a lock ticket, or queues.
/// </param>
internal sealed record Recorded(ulong Revision, Reply? Reply, ulong[] Intent);

/// <summary>
/// The replicated key in which a node records a request with an idempotency key. Its name is the account's prefix and a hash of the
/// idempotency key. Its value is a hash of the request, followed by a <see cref="RequestNote"/>. Nodes of all releases share this format.
/// </summary>
internal sealed class IdempotencyRecord
{
    private const int HashBytes = Idempotency.HashBytes;
    private readonly ApiCall _call;
    private readonly byte[] _name;
    private readonly byte[] _request;

    private IdempotencyRecord(ApiCall call, string key)
    {
        var hash = RequestHash.OfKey(key).Span;
        (_call, _request) = (call, call.Hash());
        _name = Encoding.UTF8.GetBytes(IdempotencyKeys.Of(call.Account.Rights) + Base64Url.EncodeToString(hash));
    }

    /// <summary>How long a record without a response lasts.</summary>
    public TimeSpan IntentLifetime { get; set; } = IdempotencyRules.DefaultLifetime;

    /// <summary>Returns null if the request has no idempotency key.</summary>
    public static IdempotencyRecord? Of(ApiCall call) => call.IdempotencyKey is { } key ? new(call, key) : null;

    /// <summary>The operations that create the record. The first operation fails if the record already exists.</summary>
    public QueueOperation[] Claim(GroupId group, params ulong[] intent) =>
        [QueueOperation.Expect(_name, 0).In(group), Put(null, intent).In(group)];

    /// <summary>
    /// The operations that give a record a new revision, so that earlier attempts, which expect the old revision, cannot delete it.
    /// </summary>
    public QueueOperation[] TakeOver(Recorded known) => [QueueOperation.Expect(_name, known.Revision), Put(null, known.Intent)];

    /// <summary>
    /// The operations that delete the record of a request that had no effect, if the record still has the given revision.
    /// </summary>
    public QueueOperation[] Forget(ulong revision) => [QueueOperation.Expect(_name, revision), QueueOperation.Delete(_name)];

    /// <summary>Reads the record from a placement group (shard). Returns null if it is not there.</summary>
    /// <exception cref="KeyReusedException">The idempotency key was used for a different request.</exception>
    public async Task<Recorded?> ReadAsync(GroupId group, bool isStale = false)
    {
        var answer = await _call.Commands.QueryAsync(QueueQuery.Get(_name).In(group) with { IsStale = isStale }, _call.Stop);
        QueueFailures.ThrowUnlessOk(answer.Status, "");
        if (answer.Keys is not [var found])
        {
            return null;
        }

        if (!found.Value.Span.StartsWith(_request))
        {
            throw new KeyReusedException(new() { Group = group });
        }

        var (reply, intent) = RequestNote.Decode(found.Value.Span[HashBytes..]);
        return new(found.Revision, reply is null ? null : reply with { IsReplayed = true }, intent);
    }

    /// <summary>
    /// Stores the response in the record. A failure to store it is not thrown, because the request has already taken effect.
    /// </summary>
    /// <param name="group">The placement group of the record.</param>
    /// <param name="reply">The response.</param>
    /// <param name="revision">The revision that the record must have: 0 for none, or null for any.</param>
    /// <returns>The status of the write; null if it failed with an exception, so that its outcome is unknown.</returns>
    public async Task<QueueStatus?> StoreAsync(GroupId group, Reply reply, ulong? revision = null)
    {
        if (reply.Body.Length > QueueLimits.ValueBytesMax)
        {
            return QueueStatus.Full;
        }

        try
        {
            var put = Put(reply, []).In(group);
            var command = revision is { } expected
                ? QueueCommand.Transact(QueueOperation.Expect(_name, expected).In(group), put)
                : QueueCommand.Transact(put);
            return (await _call.Commands.ExecuteAsync(command, _call.Stop)).Status;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return null;
        }
    }

    private QueueOperation Put(Reply? reply, ulong[] intent)
    {
        byte[] value = [.. _request, .. new RequestNote(reply, intent).Encode()];
        return QueueOperation.Put(_name, value, (ulong)(reply?.Lifetime ?? IntentLifetime).TotalMilliseconds);
    }
}
