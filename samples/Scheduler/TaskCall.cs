namespace Wetware.Samples.Scheduler;

/// <summary>The arguments of a task whose module exports <c>run(i32, i32)</c>.</summary>
internal sealed record TaskCall(int Input, int Difficulty)
{
    public const string Function = "run";
}
