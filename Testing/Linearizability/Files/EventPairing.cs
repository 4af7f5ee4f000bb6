using System.Collections;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Files;

/// <summary>
/// Joins each invocation event of a history file with the next completion event of the same process, which is Jepsen's word for a client.
/// The order of the events is the order in time.
/// </summary>
internal sealed class EventPairing
{
    private readonly Structure _values = new();
    private readonly Dictionary<object, int> _inProgress = [];
    private readonly Dictionary<object, int> _clients = [];
    private readonly HashSet<string> _functions = [with(StringComparer.Ordinal)];
    private readonly HashSet<int> _numbers = [];
    private readonly List<(int Line, decimal? Time, long? Index)> _stamps = [];
    private readonly List<int> _drains = [];
    private bool? _hasTimes;

    /// <summary>The operations paired so far. Each output is stored in the operation's <c>FileCall</c>, not in its <c>Output</c>.</summary>
    public List<Operation<FileCall, bool>> Operations { get; } = [];

    /// <summary>The estimated bytes of the operations, including the copies that are made later to check them against a model.</summary>
    public long Bytes { get; private set; }

    public bool IsTextLog { get; private set; }

    /// <summary>Whether each line of the file describes a whole call with its start and end times, instead of one event.</summary>
    public bool HasIntervals => _hasTimes == true;

    /// <summary>
    /// The rank of each event when sorted by the file's "time" field, or else by its "index" field; null unless every event has a time, or
    /// every event has a distinct index.
    /// </summary>
    public int[]? Clock { get; private set; }

    /// <summary>The first line whose timestamp is earlier than that of the event before it; null if the file is in order.</summary>
    public int? LineOutOfTime { get; private set; }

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

        if (next is { StrayOutput: not null } or { Start: null, End: not null })
        {
            throw Bad(
                next,
                next.StrayOutput is { } name ? $"'{name}' is not read; an output belongs in 'value' or 'result'" : "'end' needs a 'start'"
            );
        }

        IsTextLog = next.IsTextLog;
        Bytes += BytesOf(next.Key) + BytesOf(next.Value) + BytesOf(next.Result);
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
            if (!_inProgress.TryAdd(next.Process, Invoke(next, Stamp(next))))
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
            Complete(at, next, Stamp(next));
        }
    }

    /// <summary>
    /// Finishes after the last event: rejects overlapping calls of one process, expands drains, and ranks the events by time.
    /// </summary>
    public void End(Budget budget)
    {
        foreach (var (before, at) in HasIntervals ? ClientOrder.Pairs(Operations, budget) : [])
        {
            if (Operations[at].Invoked < Operations[before].Returned)
            {
                throw new HistoryFormatException(
                    Operations[at].Input.Line,
                    $"the call starts before that of the same process in line {Operations[before].Input.Line} has ended; give concurrent calls different processes"
                );
            }
        }

        _drains.ForEach(Expand);
        var hasTimes = _stamps.TrueForAll(static stamp => stamp.Time is not null);
        var indexes = new HashSet<long>();
        if (hasTimes || _stamps.TrueForAll(stamp => stamp.Index is { } index && indexes.Add(index)))
        {
            var times = _stamps.ConvertAll(stamp => hasTimes ? stamp.Time!.Value : stamp.Index!.Value);
            budget.Require();
            var sorted = times.Order().ToList();
            budget.Require();
            Clock = [.. times.Select(time => sorted.BinarySearch(time))];
            LineOutOfTime = _stamps
                .Where((_, at) => at > 0 && times[at] < times[at - 1])
                .Select(static stamp => (int?)stamp.Line)
                .FirstOrDefault();
        }

        _stamps.Clear();
        _stamps.TrimExcess();
    }

    private static long BytesOf(object? value) =>
        value switch
        {
            null => 8,
            string text => 32 + (2L * text.Length),
            ExactNumber number => 32 + BytesOf(number.Digits),
            IDictionary map => 128 + (2 * BytesOf(map.Keys)) + BytesOf(map.Values),
            IEnumerable items => 32 + items.Cast<object?>().Sum(BytesOf),
            _ => 32,
        };

    private static HistoryFormatException Bad(FileEvent next, string message) => new(next.Line, message);

    private static CallOutcome OutcomeOf(FileEvent next) =>
        next.Type switch
        {
            "ok" => CallOutcome.Known,
            "fail" => CallOutcome.Failed,
            "info" => CallOutcome.Unknown,
            _ => throw Bad(next, $"'type' must be {(next.Start is null ? "invoke, " : "")}ok, fail or info, not {ValueText.Of(next.Type)}"),
        };

    private int Stamp(FileEvent next)
    {
        _stamps.Add((next.Line, next.Time, next.Index));
        return _stamps.Count - 1;
    }

    /// <summary>
    /// The client id of a process: the process's own number if that is a non-negative int which no other process has taken, and otherwise
    /// an unused number.
    /// </summary>
    private int ClientOf(object process)
    {
        if (!_clients.TryGetValue(process, out var client))
        {
            client = process is long and >= 0 and <= int.MaxValue ? (int)(long)process : _clients.Count;
            while (!_numbers.Add(client))
            {
                client = Math.Max(client + 1, _clients.Count);
            }

            _clients.Add(process, client);
        }

        return client;
    }

    /// <summary>Expands a call "drain" into one dequeue for each of its values, and a last dequeue that finds the queue empty.</summary>
    private void Expand(int at)
    {
        var drain = Operations[at];
        var (key, all) = drain.Input is { Argument: object?[] and [_, null], Value: object?[] and [var first, var second] }
            ? (first, second)
            : (null, drain.Input.Result ?? drain.Input.Value);
        var values =
            all as IEnumerable<object?> ?? throw new HistoryFormatException(drain.Input.EndLine, "the value of a drain must be a list");
        var dequeues = values
            .Append(null)
            .Select(value => drain with { Input = drain.Input with { Value = key is null ? value : new[] { key, value } } })
            .ToArray();
        Operations[at] = dequeues[0];
        Operations.AddRange(dequeues.Skip(1));
        Bytes += (long)dequeues.Length * Limits.FileOperationBytes;
    }

    private int Invoke(FileEvent next, long time)
    {
        if (Operations.Count == Limits.FileOperationsMax)
        {
            throw Bad(next, $"more than {Limits.FileOperationsMax} operations");
        }

        _functions.Add(next.Function!);
        _functions.TryGetValue(next.Function!, out var function);
        Bytes += Limits.FileOperationBytes;
        Operations.Add(
            new(ClientOf(next.Process!), new(next.Line, function!, next.Key, next.Value), false, time, time, CallOutcome.Unknown)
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

        if (next is { Type: "fail", Result: true })
        {
            throw Bad(next, "a call that has failed cannot have the result true");
        }

        if (next is { Type: "ok", Function: "drain" })
        {
            _drains.Add(at);
        }

        var completed = call with { EndLine = next.Line, Value = next.Value, Result = next.Result, HasError = next.HasError };
        Operations[at] = operation with { Input = completed, Returned = time, Outcome = OutcomeOf(next) };
    }
}
