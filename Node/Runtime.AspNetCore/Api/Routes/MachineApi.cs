using System.Buffers.Text;
using System.Text;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Calls the state machines of applications, with raw bytes.</summary>
internal static class MachineApi
{
    private static readonly Parameter<bool> s_stale = Parameter.Flag("stale", "Whether one replica answers, without a quorum.");
    private static readonly Parameter<int?> s_version = Parameter.Number(
        "version",
        "The version of the machine for which the command is written. The default is 1.",
        1,
        int.MaxValue
    );

    public static Operation[] Operations =>
        [
            new("executeCommand", HttpMethods.Post, "/v1/machines/{name}/commands", "Execute the body as a command.", ExecuteAsync)
            {
                Parameters = [s_version],
                Takes = typeof(Stream),
                BodyLimit = ExceededLimit.Of(MachineLimits.CommandBytesMax),
                Returns = typeof(Stream),
            },
            new("queryMachine", HttpMethods.Post, "/v1/machines/{name}/queries", "Answer the body as a query.", QueryAsync)
            {
                Parameters = [s_stale],
                Takes = typeof(Stream),
                BodyLimit = ExceededLimit.Of(MachineLimits.CommandBytesMax),
                Returns = typeof(Stream),
                IsRead = true,
            },
        ];

    private static async Task<Reply> ExecuteAsync(ApiCall call)
    {
        var machine = call.Account.Machine(call.Name(), GrantText.Write);
        var version = call.Get(s_version) ?? 1;
        if (call.IdempotencyKey is not { } key)
        {
            return Reply.Raw(await machine.ExecuteAsync(call.Body.Span, idempotencyKey: null, version, call.Stop));
        }

        await RefuseStoredKeyAsync(call, key);

        // A state machine has one set of idempotency keys for all callers. So the key is hashed with the account, which keeps the keys of
        // different accounts apart.
        var account = IdempotencyKeys.OwnerOf(call.Account.Rights);
        var hash = IdempotencyRules.HashOf(key);
        hash = account == IdempotencyKeys.Anonymous ? hash : IdempotencyRules.OfAccount(account, hash);
        var (status, bytes, isReplayed) = await machine.ExecuteOnceAsync(call.Body, hash, version, call.Stop);
        var reply = status switch
        {
            MachineStatus.Ok => Reply.Raw(bytes),
            MachineStatus.KeyReused => throw new KeyReusedException(),
            _ => Reply.Of(Problem.Of(new MachineFailures(machine.Name).Of(status, bytes, isQuery: false))!),
        };
        return reply with { IsReplayed = isReplayed };
    }

    /// <summary>
    /// Refuses a key that has a record among the keys of group 1. Releases before 0.4.0 stored the records of commands there, so the machine
    /// does not know them, and would execute a retry again. A replica that was raised has all those records, so a stale read is enough.
    /// </summary>
    private static async Task RefuseStoredKeyAsync(ApiCall call, string key)
    {
        var name = IdempotencyKeys.Of(call.Account.Rights) + Base64Url.EncodeToString(RequestHash.OfKey(key).Span);
        var query = QueueQuery.Get(Encoding.UTF8.GetBytes(name)) with { IsStale = !call.Account.AwaitsRaise };
        var answer = await call.Commands.QueryAsync(query, call.Stop);
        QueueFailures.ThrowUnlessOk(answer.Status, "");
        if (answer.Keys.Count > 0)
        {
            throw new KeyReusedException();
        }
    }

    private static async Task<Reply> QueryAsync(ApiCall call)
    {
        var machine = call.Account.Machine(call.Name(), GrantText.Read);
        return Reply.Raw(
            await (call.Get(s_stale) ? machine.QueryStaleAsync(call.Body.Span, call.Stop) : machine.QueryAsync(call.Body.Span, call.Stop))
        );
    }
}
