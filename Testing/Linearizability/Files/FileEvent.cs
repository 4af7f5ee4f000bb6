using System.Globalization;

namespace Wetware.Linearizability.Files;

/// <summary>
/// An invocation or a completion, in the terms of Jepsen. Values are null, booleans, numbers, strings, arrays and dictionaries.
/// </summary>
/// <param name="Line">The line of the history file in which the event starts.</param>
/// <param name="Process">The client.</param>
/// <param name="Type">invoke, ok, fail or info.</param>
/// <param name="Function">The name of the call.</param>
/// <param name="Value">The argument, or what was read.</param>
internal sealed record FileEvent(int Line, object? Process, string? Type, string? Function, object? Value)
{
    /// <summary>
    /// The names of fields in which other tools record an output. They are detected, because ignoring one would silently check less than
    /// the file says.
    /// </summary>
    private static readonly string[] s_otherOutputs = ["output", "return", "ret", "response", "reply", "success", "ok"];

    public object? Key { get; init; }

    /// <summary>The output of a call that has both an argument and an output.</summary>
    public object? Result { get; init; }

    /// <summary>The start time, if the record describes a whole operation instead of one event; otherwise null.</summary>
    public object? Start { get; init; }

    public object? End { get; init; }

    /// <summary>When it happened, in any unit.</summary>
    public decimal? Time { get; init; }

    public long? Index { get; init; }

    public bool HasError { get; init; }

    public bool IsTextLog { get; init; }

    /// <summary>
    /// The name of an unsupported field that seems to hold an output which is in neither "value" nor "result"; null for none.
    /// </summary>
    public string? StrayOutput { get; init; }

    /// <summary>
    /// Creates an event from the fields of a record. Field names may be in any case, as the serializers of Go and .NET write them. If a
    /// name occurs in two spellings, the one in lower case is used.
    /// </summary>
    public static FileEvent Of(int line, IEnumerable<string> names, Func<string, object?> field)
    {
        var spellings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in names)
        {
            if (!spellings.TryAdd(name, name) && !name.Any(char.IsUpper))
            {
                spellings[name] = name;
            }
        }

        return Of(line, name => spellings.TryGetValue(name, out var spelling) ? field(spelling) : null);
    }

    private static FileEvent Of(int line, Func<string, object?> field)
    {
        var (type, value, result) = (field("type"), field("value"), field("result"));
        return new(line, field("process"), type is null or string ? (string?)type : ValueText.Of(type), field("f") as string, value)
        {
            Key = field("key"),
            Result = result,
            Start = field("start"),
            End = field("end"),
            Time = TimeOf(field("time")),
            Index = field("index") as long?,
            HasError = (field("error") ?? field("exception")) is not null,
            StrayOutput = type is null or "ok" && result is null ? Array.Find(s_otherOutputs, IsStray) : null,
        };

        // Whether the field holds an output that would be ignored. A field that repeats "value" is no output, except for a number after an
        // add: that may be the new sum, even if it equals the argument.
        bool IsStray(string name) =>
            field(name) is { } other
            && (name, other) is not (("ok" or "success", true) or (_, "ok" or "OK"))
            && ((other is long && field("f") is "add") || !new Structure().AreEqual(other, value));
    }

    private static decimal? TimeOf(object? time) =>
        time switch
        {
            long whole => whole,
            ExactNumber or string when decimal.TryParse(time.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var real) =>
                real,
            string text when DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date) =>
                date.UtcTicks,
            _ => null,
        };
}
