using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Locks and semaphores whose holders renew them by requests.</summary>
internal static class LockApi
{
    private static readonly Parameter<TimeSpan?> s_ttl = Parameter.Duration(
        "ttl",
        "How long the lock outlives a renewal. The default is 15s."
    );
    private static readonly Parameter<int?> s_permits = Parameter.Number(
        "permits",
        "How many can hold it. The default is 1.",
        1,
        int.MaxValue
    );
    private static readonly Parameter<string> s_owner = Parameter.Text(
        "owner",
        "What others see of the holder. The default is its address."
    );

    public static Operation[] Operations =>
        [
            new("getLock", HttpMethods.Get, "/v1/locks/{name}", "List the holders of a lock.", GetAsync)
            {
                Parameters = [Parameter.PlacementGroup],
                Returns = typeof(LockHolders),
            },
            new("acquireLock", HttpMethods.Post, "/v1/locks/{name}", "Acquire a lock. The status is 409 if others keep it.", AcquireAsync)
            {
                Parameters = [Parameter.Wait, s_ttl, s_permits, s_owner, Parameter.PlacementGroup],
                Returns = typeof(LockHolder),
                Statuses = [StatusCodes.Status201Created],
                Time = OperationTime.Waiting,
            },
            new(
                "renewLock",
                HttpMethods.Post,
                "/v1/locks/{name}/{id}/renew",
                "Start the time to live of a lock again.",
                Idempotency.Remembered(RenewAsync)
            )
            {
                Parameters = [Parameter.PlacementGroup],
                Returns = typeof(LockHolder),
            },
            new("releaseLock", HttpMethods.Delete, "/v1/locks/{name}/{id}", "Release a lock.", ReleaseAsync)
            {
                Parameters = [Parameter.PlacementGroup],
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> GetAsync(ApiCall call) =>
        Reply.Json(
            new LockHolders([.. (await call.Session.Locks.In(call.Group).GetHoldersAsync(call.Name(), call.Stop)).Select(LockHolder.Of)])
        );

    private static async Task<Reply> AcquireAsync(ApiCall call)
    {
        var (name, locks) = (call.Name(), call.Session.Locks.In(call.Group));
        var options = new LockOptions
        {
            TimeToLive = call.Get(s_ttl) ?? LockOptions.Default.TimeToLive,
            Permits = call.Get(s_permits) ?? 1,
            Owner = call.Get(s_owner) ?? $"{call.Context.Connection.RemoteIpAddress}",
        };
        using var waiting = call.BeginWaiting();
        var wait = call.Get(Parameter.Wait) ?? default;
        var acquiring = IdempotencyRecord.Of(call) is { } record
            ? new IdempotentLock(call, record, options).AcquireAsync(wait, Respond, waiting.Token)
            : LeaseAsync();
        return await acquiring ?? throw new WetwareException(FailureReason.Conflict, $"lock '{name}' is held by others");

        async Task<Reply?> LeaseAsync() =>
            await locks.TryLeaseAsync(name, wait, options, waiting.Token) is { } lease
                ? Respond(lease) with
                {
                    Undo = () => locks.ReleaseAsync(name, lease.Id, call.Stop),
                }
                : null;

        static Reply Respond(LockLease lease) =>
            Reply.Json(LockHolder.Of(lease), StatusCodes.Status201Created) with
            {
                Lifetime = lease.TimeToLive,
            };
    }

    private static async Task<Reply> RenewAsync(ApiCall call)
    {
        var lease = await call.Session.Locks.In(call.Group).RenewAsync(call.Name(), call.Name("id"), call.Stop);
        return Reply.Json(LockHolder.Of(lease)) with { Lifetime = lease.TimeToLive };
    }

    private static Task<Reply> ReleaseAsync(ApiCall call) =>
        new Commit(call)
            .Delete(Ticket.KeyOf(call.Name(), call.Name("id")))
            .RunAsync(done => done.Revision > 0 ? Reply.None : Reply.Of(Problem.Of(LockConditions.Lost(call.Name()))!));
}
