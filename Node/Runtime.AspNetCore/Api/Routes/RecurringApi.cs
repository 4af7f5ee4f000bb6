using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Messages that the cluster publishes on a schedule.</summary>
internal static class RecurringApi
{
    private const string Path = "/v1/recurring/{name}";

    public static Operation[] Operations =>
        [
            new("listRecurring", HttpMethods.Get, "/v1/recurring", "List the recurring publishes of the caller's queues.", ListAsync)
            {
                Returns = typeof(RecurringList),
            },
            new("getRecurring", HttpMethods.Get, Path, "Read a recurring publish.", GetAsync) { Returns = typeof(RecurringSummary) },
            new("setRecurring", HttpMethods.Put, Path, "Create or replace a recurring publish.", SetAsync)
            {
                Takes = typeof(RecurringSettings),
                Returns = typeof(RecurringSummary),
            },
            new("pauseRecurring", HttpMethods.Post, Path + "/pause", "Publish no further occurrence.", static call =>
                ChangeAsync(call, () => call.Session.Recurring.PauseAsync(call.Name(), call.Stop))
            )
            {
                Returns = typeof(RecurringSummary),
            },
            new("resumeRecurring", HttpMethods.Post, Path + "/resume", "End a pause, without its occurrences.", static call =>
                ChangeAsync(call, () => call.Session.Recurring.ResumeAsync(call.Name(), call.Stop))
            )
            {
                Returns = typeof(RecurringSummary),
            },
            new("triggerRecurring", HttpMethods.Post, Path + "/trigger", "Publish the message once now.", TriggerAsync)
            {
                Returns = typeof(Published),
            },
            new("deleteRecurring", HttpMethods.Delete, Path, "Remove a recurring publish. Its messages stay.", DeleteAsync)
            {
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        call.Require(ServiceNames.Queues);
        return Reply.Json(new RecurringList([.. (await call.Session.Recurring.ListAsync(call.Stop)).Select(RecurringSummary.Of)]));
    }

    private static async Task<Reply> GetAsync(ApiCall call) =>
        Reply.Json(
            RecurringSummary.Of(await call.Session.Recurring.GetAsync(call.Name(), call.Stop) ?? throw RecurringClient.Unknown(call.Name()))
        );

    private static Task<Reply> SetAsync(ApiCall call)
    {
        var definition = call.Json<RecurringSettings>().ToDefinition(call.Name());
        return ChangeAsync(call, () => call.Session.Recurring.SetAsync(definition, call.Stop));
    }

    private static Task<Reply> DeleteAsync(ApiCall call) =>
        new Change(call, async () =>
            await call.Session.Recurring.RemoveAsync(call.Name(), call.Stop) ? Reply.None : throw RecurringClient.Unknown(call.Name())
        ).RunAsync();

    private static Task<Reply> TriggerAsync(ApiCall call) =>
        new TransactionRequest(
            call,
            transaction => new(call.Session.Recurring.AddTriggerAsync(transaction, call.Name(), call.IdempotencyKey, call.Stop)),
            static done => Reply.Json(done.Published[0])
        ).RunAsync();

    private static Task<Reply> ChangeAsync(ApiCall call, Func<Task<RecurringStatus>> change) =>
        new Change(call, async () => Reply.Json(RecurringSummary.Of(await change()))).RunAsync();

    /// <summary>
    /// A request that only sets a state, so running it twice is harmless. Its response is recorded under the idempotency key after the
    /// change.
    /// </summary>
    private sealed class Change(ApiCall call, Func<Task<Reply>> apply) : AdminRequest(call)
    {
        protected override Task<QueueReply?> DecideAsync(IdempotentRequest once) => Task.FromResult<QueueReply?>(null);

        protected override Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once) => apply();
    }
}
