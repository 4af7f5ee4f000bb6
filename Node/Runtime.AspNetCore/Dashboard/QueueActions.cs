using System.Globalization;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>What an operator does on the page of a queue. The caller's session checks the rights.</summary>
internal static class QueueActions
{
    public static void Map(HttpApi api)
    {
        api.Action("/api/queue/pause", static (call, stop) => PauseAsync(call, isPaused: true, stop));
        api.Action("/api/queue/resume", static (call, stop) => PauseAsync(call, isPaused: false, stop));
        api.Action("/api/queue/retry", RetryAsync);
        api.Action("/api/queue/drop", DropAsync);
        api.Action("/api/queue/run", static (call, stop) => EndWaitAsync(call, givesUp: false, "is due now", stop));
        api.Action("/api/queue/give-up", static (call, stop) => EndWaitAsync(call, givesUp: true, "is given up", stop));
    }

    /// <summary>Names a letter by where it is stored, so that an action finds it without a search.</summary>
    public static string IdOf(FoundLetter letter) => $"{letter.Offset}:{letter.Queue.Name}";

    private static async Task<string> PauseAsync(HttpCall call, bool isPaused, CancellationToken stop)
    {
        var name = PartitionNames.QueueOf(call.Text("name")) ?? call.Text("name");
        await QueuePause.SetAsync(call.Session.Queues, name, isPaused, stop);
        return $"queue '{name}' is {(isPaused ? "paused" : "resumed")}";
    }

    private static async Task<string> EndWaitAsync(HttpCall call, bool givesUp, string done, CancellationToken stop)
    {
        var offset = call.Value("offset", Core.Text.NumberText.Whole<ulong>);
        var queue = await call.Session.Queues.FindAsync(call.Text("name"), stop);
        using var turn = await call.TakeTurnAsync(stop);
        await PendingRetries.EndAsync(queue, [offset], givesUp, stop);
        return $"the retry of message {offset} of '{queue.Name}' {done}";
    }

    private static async Task<string> RetryAsync(HttpCall call, CancellationToken stop)
    {
        var queue = await call.Session.Queues.FindAsync(call.Text("name"), stop);
        using var turn = await call.TakeTurnAsync(stop);
        var chosen = await FindChosenAsync(call, queue, stop);
        var redrive = new Redrive(queue.Binding);
        foreach (var letter in chosen ?? [])
        {
            await redrive.RetryAsync([letter], stop);
        }

        var result = chosen is null ? await call.Session.Queues.DeadLettersOf(queue).RetryAllAsync(stop) : redrive.Result;
        return $"dead letters of '{queue.Name}' that are delivered again: {result.Retried}"
            + (result.Leased > 0 ? $"; {result.Leased} stay, because a consumer holds them" : "")
            + (result.WithoutSource > 0 ? $"; {result.WithoutSource} stay, because their source is unknown or gone" : "");
    }

    private static async Task<string> DropAsync(HttpCall call, CancellationToken stop)
    {
        var queue = await call.Session.Queues.FindAsync(call.Text("name"), stop);
        using var turn = await call.TakeTurnAsync(stop);
        var chosen = await FindChosenAsync(call, queue, stop);
        if ((chosen is null) != call.Value("all", Core.Text.BooleanText.Parse, "false"))
        {
            throw new WetwareException(FailureReason.Invalid, "give either the parameter 'letter' or 'all'");
        }

        var count = chosen is null ? await call.Session.Queues.DeadLettersOf(queue).DropAllAsync(stop) : 0;
        foreach (var letter in chosen ?? [])
        {
            count += await DeadLetterClient.DropAsync(queue.Binding, [letter], stop);
        }

        return $"dead letters of '{queue.Name}' that are deleted: {count}";
    }

    /// <summary>Those of the named letters that are still dead letters of the queue; null if the request names none.</summary>
    private static async Task<List<FoundLetter>?> FindChosenAsync(HttpCall call, MessageQueue queue, CancellationToken stop)
    {
        List<FoundLetter>? found = null;
        foreach (var id in call.Context.Request.Query["letter"].Distinct(StringComparer.Ordinal))
        {
            if (
                id?.Split(':', 2) is not [var number, [_, ..] holder]
                || !ulong.TryParse(number, CultureInfo.InvariantCulture, out var offset)
            )
            {
                throw new WetwareException(FailureReason.Invalid, "the parameter 'letter' must be the id of a row");
            }

            var letters = await FailurePages.FindAsync(queue, await call.Session.Queues.DescribeAsync(holder, stop), offset, stop);
            (found ??= []).AddRange(letters.Select(static one => one.WithoutContent()));
        }

        return found;
    }
}
