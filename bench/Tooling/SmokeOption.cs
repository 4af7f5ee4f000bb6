using System.CommandLine;

namespace Wetware.Tooling;

/// <summary>Requests a run of a few seconds. It checks that the benchmark works, and its figures mean nothing.</summary>
internal sealed class SmokeOption : Option<bool>
{
    /// <summary>Makes the option <c>--smoke</c>.</summary>
    public SmokeOption()
        : base("--smoke") => Description = "A run of a few seconds, to check that it works. Do not quote its figures.";

    /// <summary>Creates a benchmark without other options.</summary>
    public static Command Command(string name, string description, Func<bool, int> run)
    {
        var smoke = new SmokeOption();
        var command = new Command(name, description) { smoke };
        command.SetAction(parsed => run(parsed.GetValue(smoke)));
        return command;
    }

    /// <summary>Creates a benchmark with several parts, from which the user can select.</summary>
    public static Command Command(string name, string description, params (string Name, Func<bool, bool> Run)[] parts)
    {
        var smoke = new SmokeOption();
        var chosen = new Argument<string[]>("part") { Description = "The parts to run. [default: all]" }.AcceptOnlyFromAmong([
            .. parts.Select(static part => part.Name),
        ]);
        var command = new Command(name, description) { chosen, smoke };
        command.SetAction(parsed =>
        {
            var names = parsed.GetValue(chosen)!;
            var isRight = true;
            foreach (var (_, run) in parts.Where(part => names.Length == 0 || names.Contains(part.Name)))
            {
                isRight &= run(parsed.GetValue(smoke));
            }

            return isRight ? 0 : 1;
        });
        return command;
    }
}
