using System.Collections;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Files;

/// <summary>Translates the calls of a file for the built-in models, and checks them.</summary>
internal sealed class FileModels(List<Operation<FileCall, bool>> calls, CheckOptions? options, CancellationToken cancellationToken)
{
    private readonly Structure _values = new();

    public CheckResult Check(string model) =>
        model switch
        {
            "register" => Check(Model.Register<object>(), call => Register(call, hasSwap: false)),
            "cas-register" => Check(Model.CasRegister<object>(), call => Register(call, hasSwap: true)),
            "map" => CheckMap(),
            "set" => Check(Model.Set<object?>(readsAll: calls.Exists(static one => one.Input.Function == "read")), Set),
            "counter" => Check(Model.Counter(), Counter),
            "queue" => Check(Model.Queue<object>(), Queue),
            "lock" => Check(Model.Lock(), Lock),
            _ => throw new ArgumentException($"there is no model '{model}'; use {string.Join(", ", HistoryFile.Models)}", nameof(model)),
        };

    private static HistoryFormatException NoSuch(FileCall call, string model, string functions) =>
        new(call.Line, $"the model {model} has no call '{call.Function}', only {functions}");

    private static (object? Expected, object? Value) Pair(FileCall call) =>
        call.Argument is object?[] and [var expected, var value]
            ? (expected, value)
            : throw new HistoryFormatException(call.Line, "the value of a cas must be [expected, new]");

    private static bool? Flag(FileCall call) =>
        call.Result is null or bool ? (bool?)call.Result : throw new HistoryFormatException(call.EndLine, "'result' must be true or false");

    private static long Whole(object? value, int line) =>
        value as long? ?? throw new HistoryFormatException(line, $"a counter needs a whole number, not {ValueText.Of(value)}");

    /// <summary>Jepsen's independent registers have the value [key, value]. Only then does a read have an argument.</summary>
    private static FileCall Unpacked(FileCall call) =>
        call.Argument is object?[] and [var key, var argument]
            ? call with
            {
                Key = key,
                Argument = argument,
                Value = call.Value is object?[] and [_, var value] ? value : call.Value,
            }
            : throw new HistoryFormatException(call.Line, "other reads have the value [key, null], so this value must be [key, value]");

    private static (CounterCall, long?) Counter(Operation<FileCall, bool> operation) =>
        operation.Input switch
        {
            { Function: "read" } call => (CounterCall.Read(), operation.IsKnown ? Whole(call.Result ?? call.Value, call.EndLine) : null),
            { Function: "add" } call => (
                CounterCall.Add(Whole(call.Argument, call.Line)),
                call.Result is null ? null : Whole(call.Result, call.EndLine)
            ),
            var call => throw NoSuch(call, "counter", "read and add"),
        };

    private static (LockCall, bool) Lock(Operation<FileCall, bool> operation) =>
        operation.Input switch
        {
            { Function: "acquire" } call => (LockCall.Acquire(call.Argument), Flag(call) ?? true),
            { Function: "release" } call => (LockCall.Release(call.Argument), Flag(call) ?? true),
            var call => throw NoSuch(call, "lock", "acquire and release"),
        };

    private static (SetCall<object?>, object?) Set(Operation<FileCall, bool> operation) =>
        operation.Input switch
        {
            { Function: "add" } call => (SetCall<object?>.Add(call.Argument), Flag(call)),
            { Function: "remove" } call => (SetCall<object?>.Remove(call.Argument), Flag(call)),
            { Function: "contains" } call => (
                SetCall<object?>.Contains(call.Argument),
                Flag(call) ?? (operation.IsKnown && Missing(call.EndLine, "contains needs a 'result'"))
            ),
            { Function: "read" } call => (
                SetCall<object?>.Read(),
                (call.Result ?? call.Value) is IEnumerable and not (string or IDictionary)
                    ? call.Result ?? call.Value
                    : operation.IsKnown && Missing(call.EndLine, "the value of a read must be a list")
            ),
            var call => throw NoSuch(call, "set", "add, remove, contains and read"),
        };

    private static bool Missing(int line, string message) => throw new HistoryFormatException(line, message);

    private (QueueCall<object>, object?) Queue(Operation<FileCall, bool> operation) =>
        operation.Input switch
        {
            { Function: "enqueue", Argument: null } call => throw new HistoryFormatException(call.Line, "null cannot be enqueued"),
            { Function: "enqueue" } call => (QueueCall<object>.Enqueue(call.Argument), Done(operation)),
            { Function: "dequeue" } call => (QueueCall<object>.Dequeue(), call.Result ?? call.Value),
            var call => throw NoSuch(call, "queue", "enqueue and dequeue"),
        };

    private (RegisterCall<object>, object?) Register(Operation<FileCall, bool> operation, bool hasSwap) =>
        operation.Input switch
        {
            { Function: "read" or "get" } call => (RegisterCall<object>.Read(), call.Result ?? call.Value),
            { Function: "write" or "put" } call => (RegisterCall<object>.Write(call.Argument!), Done(operation)),
            { Function: "cas" } call when hasSwap && Pair(call) is var (expected, value) => (
                RegisterCall<object>.CompareAndSwap(expected, value!),
                Flag(call) ?? true
            ),
            { Function: "cas" } call => throw NoSuch(call, "register", "read and write; use the model cas-register"),
            var call => throw NoSuch(call, hasSwap ? "cas-register" : "register", hasSwap ? "read, write and cas" : "read and write"),
        };

    private CheckResult CheckMap()
    {
        // Many stores read a missing key as "". That is only ambiguous if somebody writes "".
        var isEmptyMissing = !calls.Exists(static one =>
            one.Input is { Function: not ("get" or "read"), Argument: "" or (object?[] and [_, ""]) }
        );
        return Check(Model.Map<object, object>(), Map, keyed: false);

        object? Read(object? value) => isEmptyMissing && value is "" ? null : value;

        (MapCall<object, object>, object?) Map(Operation<FileCall, bool> operation) =>
            operation.Input switch
            {
                { Key: null } call => throw new HistoryFormatException(call.Line, "the calls of a map need a 'key'"),
                { Function: "get" or "read" } call => (new(Verb.Read, call.Key), Read(call.Result ?? call.Value)),
                { Function: "put" or "write" } call => (new(Verb.Write, call.Key, call.Argument), Done(operation)),
                { Function: "append", Argument: string } call => (new(Verb.Append, call.Key, call.Argument), Done(operation)),
                { Function: "append" } call => throw new HistoryFormatException(call.Line, "the value of an append must be a string"),
                { Function: "remove" or "delete" } call => (new(Verb.Remove, call.Key), Flag(call)),
                { Function: "cas" } call when Pair(call) is var (expected, value) => (
                    new(Verb.CompareAndSwap, call.Key, value, Read(expected)),
                    Flag(call) ?? true
                ),
                var call => throw NoSuch(call, "map", "get, put, append, remove and cas"),
            };
    }

    /// <summary>The output of a call that has none. Its completion may repeat the argument, but not contradict it.</summary>
    private string Done(Operation<FileCall, bool> operation) =>
        operation is { IsKnown: true, Input: { Value: not null } call } && !_values.AreEqual(call.Value, call.Argument)
            ? throw new HistoryFormatException(call.EndLine, $"the value differs from that of the invocation in line {call.Line}")
            : "ok";

    /// <summary>If a recorder has another name for the field, all calls write and read null, and every history is linearizable.</summary>
    private void RequireValues()
    {
        var first = calls.FindIndex(static one => one.Input.Function is "write" or "put" or "add");
        if (first >= 0 && calls.TrueForAll(static one => one.Input is { Argument: null, Value: null }))
        {
            throw new HistoryFormatException(calls[first].Input.Line, "no call has a 'value'; arguments and outputs belong in that field");
        }
    }

    private CheckResult Check<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Func<Operation<FileCall, bool>, (TInput, TOutput)> translate,
        bool keyed = true
    )
    {
        var isPacked = calls.Exists(static one => one.Input is { Function: "read", Key: null, Argument: object?[] and [not null, null] });
        var (history, lines, keys) = (new Operation<TInput, TOutput>[calls.Count], new int[calls.Count], new object?[calls.Count]);
        for (var i = 0; i < history.Length; i++)
        {
            var operation = isPacked ? calls[i] with { Input = Unpacked(calls[i].Input) } : calls[i];
            var (input, output) = translate(operation);
            history[i] = new(operation.Client, input, output, operation.Invoked, operation.Returned, operation.Outcome);
            (lines[i], keys[i]) = (operation.Input.Line, keyed ? operation.Input.Key : null);
        }

        RequireValues();
        return Checker.Check(new PartitionChecker<TState, TInput, TOutput>(model), history, new(lines, keys), options, cancellationToken);
    }
}
