namespace Wetware.Samples.Scheduler;

/// <summary>A task as the cluster stores it: its description and its results. The next version replaces it as a whole.</summary>
internal sealed record TaskRecord
{
    public required string Id { get; init; }

    public string Description { get; init; } = "";

    /// <summary>Seconds from submission to the first run.</summary>
    public int Start { get; init; }

    /// <summary>Seconds from one run to the next.</summary>
    public int Delay { get; init; }

    public int Repeats { get; init; } = 1;

    /// <summary>The time limit of a run in seconds.</summary>
    public int Timeout { get; init; } = 10;

    public IReadOnlyList<string> Arguments { get; init; } = [];

    public byte[] Input { get; init; } = [];

    /// <summary>The function call of each run; null for an ordinary program.</summary>
    public TaskCall? Call { get; init; }

    /// <summary>The expected seconds of a run, for people.</summary>
    public int Duration { get; init; }

    /// <summary>The content id of the program.</summary>
    public string Program { get; init; } = "";

    /// <summary>The number of keys that contain the program.</summary>
    public int Pieces { get; init; }

    /// <summary>Tells this task from an earlier one with the same id, whose runs may still be in the queue.</summary>
    public string Submission { get; init; } = Guid.NewGuid().ToString("N");

    /// <summary>The account in whose name the runs start; null in an open cluster.</summary>
    public string? Submitter { get; init; }

    /// <summary>The membership certificate of that account, which has its roles.</summary>
    public ReadOnlyMemory<byte> Certificate { get; init; }

    /// <summary>
    /// That account's grants for running programs, with their limits, at the time of the submission. They also apply on a worker with
    /// another policy.
    /// </summary>
    public IReadOnlyList<string> Grants { get; init; } = [];

    public DateTimeOffset Submitted { get; init; }

    /// <summary>The number of runs that have ended, for any reason.</summary>
    public int Completions { get; init; }

    /// <summary>The latest runs, oldest first.</summary>
    public IReadOnlyList<RunRecord> Runs { get; init; } = [];

    /// <summary>Returns a copy of the task that includes the result of one more run.</summary>
    public TaskRecord With(RunRecord run) =>
        this with
        {
            Completions = Completions + 1,
            Runs = [.. Runs.TakeLast(Limits.RunsKept - 1), run],
        };
}
