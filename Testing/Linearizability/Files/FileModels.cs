using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Wetware.Linearizability.Engine;
using Recorded = Wetware.Linearizability.Operation<Wetware.Linearizability.Files.FileCall, bool>;

namespace Wetware.Linearizability.Files;

/// <summary>Translates the calls of a file for the built-in models, and checks them.</summary>
internal sealed class FileModels(Recorded[] calls, HistoryOptions meaning, bool keepsClientOrder, CheckOptions options, Budget budget)
{
    private readonly Completions _outputs = new();
    private readonly Structure _values = new();
    private readonly object? _initial = meaning.Initial is { } text ? Parse(text) : null;

    public CheckResult Check(string model) =>
        model switch
        {
            "register" => CheckRegister(hasSwap: false),
            "cas-register" => CheckRegister(hasSwap: true),
            "multi-register" => CheckMultiRegister(),
            "map" => CheckMap(),
            "set" => CheckSet(),
            "counter" => CheckCounter(),
            "queue" => Check(Model.Queue<object>() with { Initial = [.. InitialItems()] }, one => Queue(one, isOrdered: true)),
            "unordered-queue" => Check(Model.UnorderedQueue<object>() with { Initial = [.. InitialItems()] }, one =>
                Queue(one, isOrdered: false)
            ),
            "lock" => _initial is null ? Check(Model.Lock(), Lock) : throw BadInitial("left out for a lock"),
            _ => throw new ArgumentException($"there is no model '{model}'; use {string.Join(", ", HistoryFile.Models)}", nameof(model)),
        };

    private static object? Parse(string text)
    {
        try
        {
            using var reader = new StringReader(text);
            return JsonEvents.TryParse(text, out var json) ? json
                : new EdnReader(new(reader)).Take(2) is [var edn] ? edn
                : throw BadInitial("one value");
        }
        catch (HistoryFormatException)
        {
            throw BadInitial("JSON or EDN");
        }
    }

    [SuppressMessage("Usage", "MA0015", Justification = "It is an option, which the message names.")]
    private static ArgumentException BadInitial(string what) => new($"the initial value must be {what}");

    private static HistoryFormatException NoSuch(FileCall call, string model, string functions) =>
        new(call.Line, $"the model {model} has no call '{call.Function}', only {functions}");

    private static (object? Expected, object? Value) Pair(FileCall call) =>
        call.Argument is object?[] and [var expected, var value]
            ? (expected, value)
            : throw new HistoryFormatException(call.Line, "the value of a cas must be [expected, new]");

    private static long Whole(object? value, int line) =>
        value as long? ?? throw new HistoryFormatException(line, $"a counter needs a whole number, not {ValueText.Of(value)}");

    private static bool Missing(Recorded one, string message) =>
        one.IsKnown ? throw new HistoryFormatException(one.Input.EndLine, message) : false;

    private static MapCall<object, object>[] Accesses(object? value, int line) =>
        Array.ConvertAll(value as object?[] ?? [null], access => access switch
            {
                object?[] and ["read" or "r", { } key, var read] => new(Verb.Read, key, read),
                object?[] and ["write" or "w", { } key, var written] => new MapCall<object, object>(Verb.Write, key, written),
                _ => throw new HistoryFormatException(
                    line,
                    "the value of a txn must be a list of [read, key, value] and [write, key, value]"
                ),
            });

    private IEnumerable<object> InitialItems() => _initial is null ? [] : _initial as IEnumerable<object> ?? throw BadInitial("a list");

    private CheckResult CheckCounter()
    {
        // Decide for the whole file whether adds return the new sum. For example, adds of 1 that return 1, 2 and 2 return sums, although
        // the first result looks like an echo of its argument.
        var hasSums = Array.Exists(calls, one => one.Input.Function == "add" && _outputs.HasOwnValue(one));
        return Check(Model.Counter((_initial ?? 0L) as long? ?? throw BadInitial("a whole number")), Counter);

        (CounterCall, long?) Counter(Recorded one) =>
            one.Input switch
            {
                { Function: "read" } call => (CounterCall.Read(), one.IsKnown ? Whole(_outputs.Read(one), call.EndLine) : null),
                { Function: "add" } call => (
                    CounterCall.Add(Whole(call.Argument, call.Line)),
                    one.IsKnown && (hasSums ? _outputs.Read(one) : call.Result) is { } sum ? Whole(sum, call.EndLine) : null
                ),
                var call => throw NoSuch(call, "counter", "read and add"),
            };
    }

    private (LockCall, bool) Lock(Recorded one)
    {
        // A line that describes a whole call, instead of its invocation or its completion, has one value for both argument and output. If
        // that is a boolean, it is the output, not the lock's owner.
        var (owner, flag) = one.Input is { Argument: bool }
            ? (null, _outputs.Read(one) as bool?)
            : (one.Input.Argument, _outputs.Flag(one));
        return one.Input.Function switch
        {
            "acquire" => (LockCall.Acquire(owner), flag ?? true),
            "release" => (LockCall.Release(owner), flag ?? true),
            _ => throw NoSuch(one.Input, "lock", "acquire and release"),
        };
    }

    private CheckResult CheckSet()
    {
        var model = Model.Set<object?>(readsAll: Array.Exists(calls, static one => one.Input.Function == "read"));
        return Check(model with { Initial = model.Initial.Union(InitialItems()) }, Set);

        (SetCall<object?>, object?) Set(Recorded one) =>
            one.Input switch
            {
                { Function: "add" } call => (new(Verb.Add, call.Argument), _outputs.Flag(one)),
                { Function: "remove" } call => (new(Verb.Remove, call.Argument), _outputs.Flag(one)),
                { Function: "contains" } call => (
                    new(Verb.Contains, call.Argument),
                    _outputs.Flag(one) ?? Missing(one, "contains needs a 'result'")
                ),
                { Function: "read" } => (
                    new(Verb.Read),
                    _outputs.Read(one) is IEnumerable<object?> all ? all : Missing(one, "the value of a read must be a list")
                ),
                var call => throw NoSuch(call, "set", "add, remove, contains and read"),
            };
    }

    private (QueueCall<object>, object?) Queue(Recorded one, bool isOrdered) =>
        one.Input switch
        {
            { Function: "enqueue", Argument: null } call => throw new HistoryFormatException(call.Line, "null cannot be enqueued"),
            { Function: "enqueue" } call => (QueueCall<object>.Enqueue(call.Argument), _outputs.Done(one)),
            { Function: "dequeue" } => (QueueCall<object>.Dequeue(), _outputs.Read(one)),
            { Function: "drain" } call when one.Outcome == CallOutcome.Unknown => throw new HistoryFormatException(
                call.Line,
                "a drain with an unknown outcome may have taken any number of values"
            ),
            { Function: "drain" } call when !isOrdered => (QueueCall<object>.Dequeue(), call.Value),
            var call => throw NoSuch(call, "queue", "enqueue and dequeue; unordered-queue also has drain"),
        };

    private CheckResult CheckRegister(bool hasSwap)
    {
        foreach (ref var one in calls.AsSpan())
        {
            if (
                meaning.NullReadIsUnknown == true
                && one is { IsKnown: true, Input: { Function: "read" or "get", Value: null, Result: null } }
            )
            {
                one = one with { Outcome = CallOutcome.Unknown };
            }
        }

        return Check(Model.CasRegister(_initial), Register);

        (RegisterCall<object>, object?) Register(Recorded one) =>
            one.Input switch
            {
                { Function: "read" or "get" } => (new(Verb.Read), _outputs.Read(one)),
                { Function: "write" or "put" } call => (new(Verb.Write, call.Argument), _outputs.Done(one)),
                { Function: "cas" } call when hasSwap && Pair(call) is var (expected, value) => (
                    new(Verb.CompareAndSwap, value, expected),
                    _outputs.Flag(one) ?? true
                ),
                { Function: "cas" } call => throw NoSuch(call, "register", "read and write; use the model cas-register"),
                var call => throw NoSuch(call, hasSwap ? "cas-register" : "register", hasSwap ? "read, write and cas" : "read and write"),
            };
    }

    private CheckResult CheckMultiRegister()
    {
        var model = Model.MultiRegister<object, object>(_initial is IDictionary ? null : _initial);
        foreach (DictionaryEntry entry in _initial as IDictionary ?? new Hashtable())
        {
            // JSON keys are always strings, so a key that looks like a number is also added as that number.
            var number = entry.Key is string { Length: > 0 } name ? ExactNumber.Parse(name) : null;
            model = model with { Initial = model.Initial.SetItem(entry.Key, entry.Value).SetItem(number ?? entry.Key, entry.Value) };
        }

        return Check(model, Transaction);

        (ImmutableArray<MapCall<object, object>>, ImmutableArray<object?>) Transaction(Recorded one)
        {
            var call = one.Input.Function is "txn" or "read" or "write" ? one.Input : throw NoSuch(one.Input, "multi-register", "txn");
            var asked = Accesses(call.Argument, call.Line);
            var output = call.Result is null or true ? call.Value : call.Result;
            var done = one.IsKnown && (output is not null || Array.Exists(asked, IsRead)) ? Accesses(output, call.EndLine) : asked;
            if (!_values.AreEqual(asked.Select(Request), done.Select(Request)))
            {
                throw Completions.Differs(call);
            }

            done = Array.FindAll(done, access => meaning.NullReadIsUnknown != true || access is not { Verb: Verb.Read, Value: null });
            return ([.. done.Select(Request)], [.. done.Where(IsRead).Select(static read => read.Value)]);
        }

        static bool IsRead(MapCall<object, object> access) => access.Verb == Verb.Read;

        static MapCall<object, object> Request(MapCall<object, object> access) => IsRead(access) ? access with { Value = null } : access;
    }

    private CheckResult CheckMap()
    {
        // Many stores return "" for a missing key. So read "" as missing, unless some call writes "".
        var isEmptyMissing = !Array.Exists(calls, static one =>
            one.Input is { Function: not ("get" or "read"), Argument: "" or (object?[] and [_, ""]) }
        );
        return Check(Model.Map<object, object>() with { Initial = Read(_initial) }, Map, keyed: false);

        // A remove has no argument, so a value of true or false is its output. That holds even if one line describes the whole call, where
        // the value would otherwise count as a repeat of the argument.
        bool? Removed(Recorded one) =>
            _outputs.Flag(one.Input.Value is bool or "" ? one with { Input = one.Input with { Argument = "" } } : one);

        object? Read(object? value) => isEmptyMissing && value is "" ? null : value;

        (MapCall<object, object>, object?) Map(Recorded one) =>
            one.Input switch
            {
                { Key: null } call => throw new HistoryFormatException(call.Line, "the calls of a map need a 'key'"),
                { Function: "get" or "read" } call => (new(Verb.Read, call.Key), Read(_outputs.Read(one))),
                { Function: "put" or "write" } call => (new(Verb.Write, call.Key, call.Argument), _outputs.Done(one)),
                { Function: "append", Argument: string } call => (new(Verb.Append, call.Key, call.Argument), _outputs.Done(one)),
                { Function: "append" } call => throw new HistoryFormatException(call.Line, "the value of an append must be a string"),
                { Function: "remove" or "delete" } call => (new(Verb.Remove, call.Key), Removed(one)),
                { Function: "cas" } call when Pair(call) is var (expected, value) => (
                    new(Verb.CompareAndSwap, call.Key, value, Read(expected)),
                    _outputs.Flag(one) ?? true
                ),
                var call => throw NoSuch(call, "map", "get, put, append, remove and cas"),
            };
    }

    /// <summary>
    /// Refuses a file in which no call has a value. If the program that recorded the file uses another name for the field "value", all
    /// calls would write and read null, and every history would pass.
    /// </summary>
    private void RequireValues()
    {
        var first = Array.FindIndex(calls, static one => one.Input.Function is "write" or "put" or "add");
        if (first >= 0 && Array.TrueForAll(calls, static one => one.Input is { Argument: null, Value: null }))
        {
            throw new HistoryFormatException(calls[first].Input.Line, "no call has a 'value'; arguments and outputs belong in that field");
        }
    }

    private CheckResult Check<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Func<Recorded, (TInput, TOutput)> translate,
        bool keyed = true
    )
    {
        var (history, lines, keys) = (new Operation<TInput, TOutput>[calls.Length], new int[calls.Length], new object?[calls.Length]);
        for (var i = 0; i < history.Length; i++)
        {
            budget.Poll(i);
            var (input, output) = translate(calls[i]);
            history[i] = calls[i].With(input, output);
            (lines[i], keys[i]) = (calls[i].Input.Line, keyed ? calls[i].Input.Key : null);
        }

        RequireValues();
        return Checker.Check(
            new PartitionChecker<TState, TInput, TOutput>(model, keepsClientOrder),
            history,
            new(lines, keys),
            options,
            budget
        );
    }
}
