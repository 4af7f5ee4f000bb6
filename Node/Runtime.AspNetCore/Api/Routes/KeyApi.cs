using System.Buffers.Text;
using System.Text;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Reads, writes and lists keys. The ETag of a key is its revision.</summary>
internal static class KeyApi
{
    private const string One = "/v1/keys/{**key}";
    private const int PageKeys = 1_000;

    private static readonly Parameter<bool> s_stale = Parameter.Flag("stale", "Whether one replica answers, without a quorum.");
    private static readonly Parameter<TimeSpan?> s_ttl = Parameter.Duration("ttl", NewMessage.TtlHelp);
    private static readonly Parameter<string> s_after = Parameter.Text("after", "The field next of the previous page.");
    private static readonly Parameter<int?> s_limit = Parameter.Number(
        "limit",
        "The most keys. The default is 1000.",
        1,
        QueueLimits.KeyAnswerCountMax
    );
    private static readonly Parameter[] s_common = [Precondition.IfMatch, Precondition.IfNoneMatch, Parameter.PlacementGroup];

    public static Parameter<string> Prefix { get; } = Parameter.Text("prefix", "The start of the keys.");

    public static Operation[] Operations =>
        [
            new("listKeys", HttpMethods.Get, "/v1/keys", "List keys with their values, in the order of their bytes.", ListAsync)
            {
                Parameters = [Prefix, s_after, s_limit, s_stale, Parameter.PlacementGroup],
                Returns = typeof(KeyPage),
            },
            new("getKey", HttpMethods.Get, One, "Read a value. Its ETag is its revision.", GetAsync)
            {
                Parameters = [.. s_common, s_stale],
                Returns = typeof(Stream),
                Statuses = [StatusCodes.Status200OK, StatusCodes.Status304NotModified],
            },
            new("putKey", HttpMethods.Put, One, "Set a value to the body.", PutAsync)
            {
                Parameters = [.. s_common, s_ttl],
                Takes = typeof(Stream),
                BodyLimit = ExceededLimit.Of(QueueLimits.ValueBytesMax),
                Returns = typeof(KeyRevision),
            },
            new("deleteKey", HttpMethods.Delete, One, "Delete a key.", DeleteAsync)
            {
                Parameters = s_common,
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        var query = QueueQuery.List(
            Encoding.UTF8.GetBytes(call.Get(Prefix) ?? ""),
            Base64UrlOf(call.Get(s_after) ?? ""),
            QueueLimits.ValueBytesMax
        );
        var page = await call.Commands.QueryAsync(query.In(call.Group) with { IsStale = call.Get(s_stale) }, call.Stop);
        QueueFailures.ThrowUnlessOk(page.Status, "");
        var read = page.Keys.Take(call.Get(s_limit) ?? PageKeys).ToList();
        KeyItem[] keys =
        [
            .. read.Where(key => !call.Session.Keys.Calls.Skips(key))
                .Select(static key => KeyClient.Entry(KeyNames.Decode(key.Key), key))
                .Select(static key => new KeyItem(key.Key, key.Revision) { Bytes = key.Value, Expires = key.Expires }),
        ];
        var isLast = read.Count == 0 || (page.IsLast && read.Count == page.Keys.Count);
        return call.Page(
            new KeyPage(keys, page.Revision) { Next = isLast ? null : Base64Url.EncodeToString(read[^1].Key.Span) },
            read.Sum(static key => key.Key.Length + key.Value.Length)
        );

        static byte[] Base64UrlOf(string text) =>
            Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : throw Values.Invalid("'after' must be the field 'next' of a page");
    }

    private static async Task<Reply> GetAsync(ApiCall call)
    {
        var (key, keys, condition) = (Values.Key(call.Name("key")), call.Session.Keys.In(call.Group), new Precondition(call));
        var entry = await (call.Get(s_stale) ? keys.Stale : keys).GetUnexpiredAsync(
            key,
            keys.Owner?.Time ?? TimeProvider.System,
            call.Stop
        );
        return entry is null ? Missing(key)
            : !condition.Matches(entry.Revision) ? Changed(key)
            : (condition.Excludes(entry.Revision) ? new Reply(StatusCodes.Status304NotModified) : Reply.Raw(entry.Value)) with
            {
                Revision = entry.Revision,
            };
    }

    private static Task<Reply> PutAsync(ApiCall call) =>
        WriteAsync(
            call,
            (transaction, key) => transaction.Put(key, call.Body, Values.Limit(call.Get(s_ttl), "ttl")),
            static done => Reply.Json(new KeyRevision(done.Revision)) with { Revision = done.Revision }
        );

    private static Task<Reply> DeleteAsync(ApiCall call) =>
        WriteAsync(
            call,
            static (transaction, key) => transaction.Delete(key),
            done => done.Revision > 0 ? Reply.None : Missing(call.Name("key"))
        );

    private static Task<Reply> WriteAsync(ApiCall call, Action<QueueTransaction, string> change, Func<TransactionResult, Reply> respond)
    {
        var (key, condition) = (Values.Key(call.Name("key")), new Precondition(call));
        return new TransactionRequest(call, AddAsync, respond)
        {
            Unmet = condition is { NeedsRead: false, Revision: null } ? null : Changed(key),
        }.RunAsync();

        async ValueTask AddAsync(QueueTransaction transaction)
        {
            if (condition.NeedsRead)
            {
                var current = (await call.Session.Keys.In(call.Group).ShowingOverdue.GetAsync(key, call.Stop))?.Revision ?? 0;
                var isMet = condition.Matches(current) && !condition.Excludes(current);
                transaction.ExpectRead(
                    key,
                    isMet ? current : QueueTransaction.Never,
                    $"{call.Get(Precondition.IfMatch)};{call.Get(Precondition.IfNoneMatch)}"
                );
            }
            else if (condition.Revision is { } revision)
            {
                transaction.Expect(key, revision);
            }

            change(transaction, key);
        }
    }

    private static Reply Missing(string key) =>
        Reply.Of(new Problem(StatusCodes.Status404NotFound, "not-found", $"there is no key '{key}'"));

    private static Reply Changed(string key) =>
        Reply.Of(
            new Problem(StatusCodes.Status412PreconditionFailed, "conflict", $"key '{key}' does not meet the condition of the request")
        );
}
