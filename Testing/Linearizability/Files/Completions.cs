namespace Wetware.Linearizability.Files;

/// <summary>
/// Extracts the output of a call from the field "value" or "result" of its completion event in a history file. It throws if such a field
/// holds something that is neither a possible output of the call nor a repeat of its argument.
/// </summary>
internal sealed class Completions
{
    private readonly Structure _values = new();

    /// <summary>Whether the completion event has a value that differs from the call's argument, and so is an output.</summary>
    public bool HasOwnValue(Operation<FileCall, bool> one) =>
        one is { IsKnown: true, Input: { Value: not null } call } && !_values.AreEqual(call.Value, call.Argument);

    /// <summary>The output of a call without an argument.</summary>
    public object? Read(Operation<FileCall, bool> one) =>
        one is { IsKnown: true, Input: { Result: not null, Value: not null } call } && !_values.AreEqual(call.Result, call.Value)
            ? throw new HistoryFormatException(call.EndLine, "'value' and 'result' give different outputs")
            : one.Input.Result ?? one.Input.Value;

    /// <summary>The output of a call that either succeeds or does not; null if the file does not say which.</summary>
    public bool? Flag(Operation<FileCall, bool> one) =>
        (HasOwnValue(one) ? Read(one) : one.Input.Result) switch
        {
            null => null,
            bool flag => flag,
            _ when one.Input.Result is null => throw Differs(one.Input),
            _ => throw new HistoryFormatException(one.Input.EndLine, "'result' must be true or false"),
        };

    /// <summary>
    /// Validates the completion event of a call that has no output. The event may repeat the argument or confirm success; anything else
    /// throws.
    /// </summary>
    public string Done(Operation<FileCall, bool> one)
    {
        if (
            one is { IsKnown: true, Input: { Result: not (null or true or "ok" or "OK") } call }
            && !_values.AreEqual(call.Result, call.Argument)
        )
        {
            throw new HistoryFormatException(
                call.EndLine,
                $"the model has no output for '{call.Function}', so 'result' must be true or false"
            );
        }

        return HasOwnValue(one) ? throw Differs(one.Input) : "ok";
    }

    public static HistoryFormatException Differs(FileCall call) =>
        new(call.EndLine, $"the value differs from that of the invocation in line {call.Line}");
}
