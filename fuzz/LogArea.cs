using System.CommandLine;
using Wetware.Fuzz.Log;
using Wetware.Tooling;

namespace Wetware.Fuzz;

/// <summary>The command of the log's fuzzer. It is separate from <c>LogFuzz</c>, because tests run that class too.</summary>
internal static class LogArea
{
    public static Command Command()
    {
        var seed = new SeedOption();
        var cases = new CountOption("--cases", 20_000, "The number of logs that are written, damaged and recovered.");
        var command = new Command("log", "The write-ahead log on a faulty disk: acknowledged entries must not be lost silently.")
        {
            seed,
            cases,
        };
        command.SetAction(parsed => LogFuzz.Run(seed.Of(parsed), (ulong)parsed.GetValue(cases)));
        return command;
    }
}
