using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Files;

/// <summary>
/// Checks a history file with the given options. If an option is unset and the file can be interpreted in two ways, it finds out whether
/// the verdict depends on the choice.
/// </summary>
internal sealed class Interpretations(EventPairing events, string model, CheckOptions options, Budget budget)
{
    public CheckResult Check(HistoryOptions chosen)
    {
        var result = CheckAs(chosen, budget);
        if (result.Verdict == Verdict.Undecided)
        {
            return result;
        }

        var (calls, passes) = (events.Operations, result.Verdict == Verdict.Linearizable);
        if (chosen.IsOrderedByTime is null && events.LineOutOfTime is { } line && ByTime() is not null)
        {
            var other = CheckAs(chosen with { IsOrderedByTime = true }, budget);
            if (other.Verdict != result.Verdict && other.Verdict != Verdict.Undecided)
            {
                throw new HistoryFormatException(
                    line,
                    "the times or indexes contradict the order of the lines, and the verdict depends on it; choose --order lines or --order time"
                );
            }

            if (passes && other.Verdict == Verdict.Undecided)
            {
                return other;
            }
        }

        // Try the other interpretation only where it could change the verdict. Treating a failed compare-and-swap as proof that the value
        // differed can only turn a pass into a failure, and treating a null read as unknown can only do the opposite.
        if (chosen.FailedSwapIsMismatch is null && events.IsTextLog != passes && calls.Exists(IsFailedSwap))
        {
            Compare(
                chosen with
                {
                    FailedSwapIsMismatch = passes,
                },
                passes ? "a failed cas has found another value (--failed-cas mismatch)" : "a failed cas says nothing (--failed-cas ignored)"
            );
        }

        if (
            chosen.NullReadIsUnknown is null
            && !passes
            && model.EndsWith("register", StringComparison.Ordinal)
            && calls.Exists(static one => one.IsKnown && HasNull(one.Input.Value) && one.Input.Function is "read" or "get" or "txn")
        )
        {
            Compare(chosen with { NullReadIsUnknown = true }, "a read of null fits any value (--null-read unknown)");
        }

        if (
            chosen.HasIndependentKeys is null
            && model is "lock" or "set"
            && !calls.Exists(ShowsKey)
            && calls.TrueForAll(static one => one.Input is { Key: null, Argument: object?[] and [_, _] })
        )
        {
            Compare(chosen with { HasIndependentKeys = true }, "each value is [key, value] (--independent)");
        }

        return result;

        void Compare(HistoryOptions other, string condition)
        {
            var brief = Budget.Start(options.MinimizeTimeout, budget.BytesMax, budget.Cancellation);
            var verdict = budget.IsLate ? Verdict.Undecided : CheckAs(other, budget.Until(brief.Deadline)).Verdict;
            budget.Cancellation.ThrowIfCancellationRequested();
            if (verdict != result.Verdict)
            {
                var opposite = passes ? "not linearizable" : "linearizable";
                result = result.WithNote(
                    $"the verdict depends on an option: it is {(verdict == Verdict.Undecided ? "undecided" : opposite)} if {condition}"
                );
            }
        }
    }

    private static bool HasNull(object? value) => value is null || (value is object?[] items && Array.Exists(items, HasNull));

    private static bool IsFailedSwap(Operation<FileCall, bool> one) =>
        one is { Outcome: CallOutcome.Failed, Input: { Function: "cas", HasError: false, Value: not string } };

    /// <summary>
    /// Whether the call shows that the file covers several independent objects, so that each value is a pair [key, value]. A read with the
    /// argument [key, null] is an example.
    /// </summary>
    private static bool ShowsKey(Operation<FileCall, bool> one) =>
        one.Input switch
        {
            { Key: not null } => false,
            { Function: "txn" } call => call.Argument is object?[] and [not object?[], object?[]],
            var call => call.Function is "read" or "get" or "dequeue" or "drain" or "acquire" or "release"
                && call.Argument is object?[] and [not null, null],
        };

    private static FileCall Unpacked(FileCall call, bool isKnown, Structure values)
    {
        if (call.Argument is not (object?[] and [var key, var argument]))
        {
            throw new HistoryFormatException(call.Line, "the history has independent keys, so this value must be [key, value]");
        }

        var pair = call.Value as object?[] is [_, _] both ? both : [key, call.Value];
        return isKnown && !values.AreEqual(pair[0], key)
            ? throw new HistoryFormatException(call.EndLine, $"the key differs from that of the invocation in line {call.Line}")
            : call with
            {
                Key = call.Key is null ? key : new[] { call.Key, key },
                Argument = argument,
                Value = pair[1],
            };
    }

    private CheckResult CheckAs(HistoryOptions meaning, Budget limit)
    {
        try
        {
            return TranslateAndCheck(meaning, limit);
        }
        catch (BudgetException)
        {
            return CheckResult.OutOfTime(events.Operations, limit);
        }
    }

    private CheckResult TranslateAndCheck(HistoryOptions meaning, Budget limit)
    {
        var isByTime = meaning.IsOrderedByTime == true && !events.HasIntervals;
        var calls = !isByTime
            ? [.. events.Operations]
            : ByTime()
                ?? throw new HistoryFormatException(
                    events.LineOutOfTime ?? 1,
                    "an order by time needs a 'time' in each event, and none may be before the previous one of its process"
                );
        var (hasKeys, values) = (meaning.HasIndependentKeys ?? events.Operations.Exists(ShowsKey), new Structure());
        for (var at = 0; at < calls.Length; at++)
        {
            limit.Poll(at);
            ref var one = ref calls[at];
            if ((meaning.FailedSwapIsMismatch ?? events.IsTextLog) && IsFailedSwap(one))
            {
                one = one with { Outcome = CallOutcome.Known, Input = one.Input with { Result = false } };
            }

            if (hasKeys)
            {
                one = one with { Input = Unpacked(one.Input, one.IsKnown, values) };
            }

            if (
                one.IsKnown
                && one.Input is { Function: "write" or "put" or "append" or "enqueue" or "txn", Result: false, Argument: not false }
            )
            {
                one = one with { Outcome = CallOutcome.Failed };
            }
        }

        return new FileModels(calls, meaning, keepsClientOrder: isByTime || events.HasIntervals, options, limit).Check(model);
    }

    /// <summary>
    /// The calls, timed by the file's timestamps instead of its line order. Null if there are none, or if a call would return
    /// before its invocation.
    /// </summary>
    private Operation<FileCall, bool>[]? ByTime()
    {
        if (events.Clock is not { } clock)
        {
            return null;
        }

        var calls = events
            .Operations.Select(one => one with { Invoked = clock[(int)one.Invoked], Returned = clock[(int)one.Returned] })
            .ToArray();
        return Array.Exists(calls, static one => one.Returned < one.Invoked) ? null : calls;
    }
}
