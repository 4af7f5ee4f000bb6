namespace Wetware.Linearizability.Files;

/// <summary>Joins each invocation with the next completion of its process. The order of the events is the order in time.</summary>
internal sealed class EventPairing
{
    private readonly Structure _values = new();
    private readonly Dictionary<object, int> _inProgress = [];
    private readonly Dictionary<object, int> _clients = [];
    private readonly HashSet<string> _functions = new(StringComparer.Ordinal);
    private bool? _hasTimes;
    private long _events;

    /// <summary>The operations so far. Their outputs are in their calls.</summary>
    public List<Operation<FileCall, bool>> Operations { get; } = [];

    public void Add(FileEvent next)
    {
        if (next.Process is "nemesis")
        {
            return;
        }

        if (next is not { Process: long or string, Function: not null })
        {
            throw Bad(next, next.Function is null ? "'f' must name the call" : "'process' must be a whole number or a string");
        }

        if ((_hasTimes ??= next.Start is not null) != (next.Start is not null))
        {
            throw Bad(next, "either all events have 'start', or none");
        }

        if (next.Start is not null)
        {
            var start = next.Start as long? ?? throw Bad(next, "'start' must be a whole number, such as nanoseconds");
            var end = next.End as long? ?? (next.Type is "info" or "fail" ? start : throw Bad(next, "'end' must be a whole number"));
            Complete(
                Invoke(next, start),
                next with
                {
                    Type = next.Type ?? "ok",
                },
                end >= start ? end : throw Bad(next, "'end' is before 'start'")
            );
        }
        else if (next.Type == "invoke")
        {
            if (!_inProgress.TryAdd(next.Process, Invoke(next, _events++)))
            {
                var line = Operations[_inProgress[next.Process]].Input.Line;
                throw Bad(next, $"process {next.Process} invokes a call before that of line {line} has completed");
            }
        }
        else
        {
            _ = OutcomeOf(next);
            var at = _inProgress.Remove(next.Process, out var invoked)
                ? invoked
                : throw Bad(next, $"process {next.Process} completes a call that it has not invoked");
            Complete(at, next, _events++);
        }
    }

    private static HistoryFormatException Bad(FileEvent next, string message) => new(next.Line, message);

    private static CallOutcome OutcomeOf(FileEvent next) =>
        next.Type switch
        {
            "ok" => CallOutcome.Known,
            "fail" => CallOutcome.Failed,
            "info" => CallOutcome.Unknown,
            _ => throw Bad(next, $"'type' must be {(next.Start is null ? "invoke, " : "")}ok, fail or info, not {ValueText.Of(next.Type)}"),
        };

    private int Invoke(FileEvent next, long time)
    {
        if (Operations.Count == Limits.FileOperationsMax)
        {
            throw Bad(next, $"more than {Limits.FileOperationsMax} operations");
        }

        _functions.Add(next.Function!);
        _functions.TryGetValue(next.Function!, out var function);
        _clients.TryAdd(next.Process!, next.Process is long and >= 0 and <= int.MaxValue ? (int)(long)next.Process : _clients.Count);
        Operations.Add(
            new(_clients[next.Process!], new(next.Line, function!, next.Key, next.Value), false, time, time, CallOutcome.Unknown)
        );
        return Operations.Count - 1;
    }

    private void Complete(int at, FileEvent next, long time)
    {
        var (operation, call) = (Operations[at], Operations[at].Input);
        if (next.Function != call.Function || (next.Key is not null && !_values.AreEqual(next.Key, call.Key)))
        {
            throw Bad(next, $"process {next.Process} completes another call or key than it invoked in line {call.Line}");
        }

        var completed = call with { EndLine = next.Line, Value = next.Value, Result = next.Result };
        Operations[at] = operation with { Input = completed, Returned = time, Outcome = OutcomeOf(next) };
    }
}
