using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>The routes for locks and semaphores. A holder keeps its lock by sending renewal requests.</summary>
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
            new("renewLock", HttpMethods.Post, "/v1/locks/{name}/{id}/renew", "Start the time to live of a lock again.", RenewAsync)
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

            // The request has a deadline of its own, so the lock's timeout is set to its maximum.
            Timeout = LockLimits.TimeoutMax,
        };
        using var waiting = call.BeginWaiting();
        var wait = call.Get(Parameter.Wait) ?? default;
        return await (call.IdempotencyKey is { } key ? LeaseOnceAsync(locks.WithIdempotencyKey(name, key)) : LeaseAsync());

        async Task<Reply> LeaseAsync()
        {
            var lease = await locks.TryLeaseAsync(name, wait, options, waiting.Token) ?? throw Taken();
            return Created(lease) with { Undo = () => locks.ReleaseAsync(name, lease.Id, call.Stop) };
        }

        async Task<Reply> LeaseOnceAsync(IdempotentLeases once) =>
            Created(await once.TryLeaseAsync(wait, options, call.Draining, waiting.Token) ?? throw Taken()) with
            {
                IsReplayed = once.IsReplayed,
            };

        WetwareException Taken() => new(FailureReason.Conflict, $"lock '{name}' is held by others");

        static Reply Created(LockLease lease) => Respond(lease) with { Status = StatusCodes.Status201Created };
    }

    private static async Task<Reply> RenewAsync(ApiCall call)
    {
        var (name, id, locks) = (call.Name(), call.Name("id"), call.Session.Locks.In(call.Group));
        var once = call.IdempotencyKey is { } key ? locks.WithIdempotencyKey(name, key) : null;
        return Respond(await (once?.RenewAsync(id, call.Stop) ?? locks.RenewAsync(name, id, call.Stop))) with
        {
            IsReplayed = once?.IsReplayed == true,
        };
    }

    private static Task<Reply> ReleaseAsync(ApiCall call) =>
        TransactionRequest.RunAsync(
            call,
            transaction => transaction.Delete(Ticket.KeyOf(call.Name(), call.Name("id"))),
            done => done.Revision > 0 ? Reply.None : Reply.Of(Problem.Of(LockConditions.Lost(call.Name()))!)
        );

    private static Reply Respond(LockLease lease) => Reply.Json(LockHolder.Of(lease));
}
