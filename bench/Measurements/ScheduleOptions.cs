using System.CommandLine;
using Wetware.Tooling;

namespace Wetware.Bench.Measurements;

/// <summary>The options of a command that set its <see cref="Schedule"/>.</summary>
internal sealed class ScheduleOptions
{
    private readonly CountOption _warmUp;
    private readonly CountOption _rounds = new("--rounds", Schedule.Default.Rounds, "Rounds of each system and load.", min: 1);
    private readonly CountOption _seconds = new("--seconds", (int)Schedule.Default.Time.TotalSeconds, "The length of a round.", min: 1);
    private readonly SmokeOption _smoke = new();

    public ScheduleOptions(Command command, TimeSpan? warmUp = null)
    {
        _warmUp = new(
            "--warm-up",
            (int)(warmUp ?? Schedule.Default.WarmUp).TotalSeconds,
            "Seconds before the first round, for each system and load."
        );
        Array.ForEach<Option>([_warmUp, _rounds, _seconds, _smoke], command.Add);
    }

    public bool IsSmoke(ParseResult parsed) => parsed.GetValue(_smoke);

    public Schedule Read(ParseResult parsed) =>
        IsSmoke(parsed)
            ? Schedule.Smoke
            : new(
                TimeSpan.FromSeconds(parsed.GetValue(_warmUp)),
                parsed.GetValue(_rounds),
                TimeSpan.FromSeconds(parsed.GetValue(_seconds))
            );
}
