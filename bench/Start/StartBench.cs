using System.CommandLine;
using Wetware.Tooling;

namespace Wetware.Bench.Start;

/// <summary>
/// Measures the basic costs of <c>ww</c>: the duration of a command, and the time until nodes that start together know each other.
/// Fails if a running node is declared dead, or if the nodes do not find each other.
/// </summary>
internal static class StartBench
{
    private const int NodesTogether = 24;
    private const int NodesTogetherInSmoke = 5;

    public static Command Command()
    {
        var nodes = new CountOption("--nodes", NodesTogether, "How many nodes start together.", min: 3);
        var program = new Option<string>("--ww")
        {
            Description = "The program to measure; by default the build of this checkout.",
            HelpName = "file",
            DefaultValueFactory = _ => WwProgram.Built,
        };
        var smoke = new SmokeOption();
        var command = new Command("start", "What ww costs: commands, and nodes that start together.") { nodes, program, smoke };
        command.SetAction(
            (parsed, cancellationToken) =>
                RunAsync(
                    new WwProgram(parsed.GetValue(program)!),
                    parsed.GetValue(smoke) ? NodesTogetherInSmoke : parsed.GetValue(nodes),
                    parsed.GetValue(smoke) ? 1 : 11,
                    cancellationToken
                )
        );
        return command;
    }

    private static async Task<int> RunAsync(WwProgram program, int together, int runs, CancellationToken cancellationToken)
    {
        Console.WriteLine("| what | measured |");
        Console.WriteLine("| --- | --- |");
        Report.Row("`ww --version`, median / worst", await program.TimeAsync(runs, cancellationToken, "--version"), "ms");
        await IdleNodes.RunAsync(program, runs, cancellationToken);
        return await ManyAtOnce.RunAsync(program, together, cancellationToken) ? 0 : 1;
    }
}
