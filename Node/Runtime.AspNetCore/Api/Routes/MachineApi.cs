using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Earlier;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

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
        var handle = call.Account.Machine(call.Name(), GrantText.Write);
        var version = call.Get(s_version) ?? 1;
        if (call.IdempotencyKey is not { } key)
        {
            return Reply.Raw(await handle.Machine.ExecuteAsync(call.Body.Span, idempotencyKey: null, version, call.Stop));
        }

        if (await IdempotentCommand.TryExecuteAsync(call, handle, version) is { } earlier)
        {
            return earlier;
        }

        // A state machine has one set of idempotency keys for all callers. So the key is hashed with the account, which keeps the keys of
        // different accounts apart.
        var account = IdempotencyKeys.OwnerOf(call.Account.Rights);
        var hash = IdempotencyRules.HashOf(key);
        hash = account == IdempotencyKeys.Anonymous ? hash : IdempotencyRules.OfAccount(account, hash);
        var (status, bytes, isReplayed) = await handle.Machine.ExecuteOnceAsync(call.Body, hash, version, call.Stop);
        var reply = status switch
        {
            MachineStatus.Ok => Reply.Raw(bytes),
            MachineStatus.KeyReused => throw new KeyReusedException(default),
            _ => Reply.Of(Problem.Of(new MachineFailures(handle.Machine.Name).Of(status, bytes, isQuery: false))!),
        };
        return reply with { IsReplayed = isReplayed };
    }

    private static async Task<Reply> QueryAsync(ApiCall call)
    {
        var machine = call.Account.Machine(call.Name(), GrantText.Read).Machine;
        return Reply.Raw(
            await (call.Get(s_stale) ? machine.QueryStaleAsync(call.Body.Span, call.Stop) : machine.QueryAsync(call.Body.Span, call.Stop))
        );
    }
}
