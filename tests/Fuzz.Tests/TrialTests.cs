using System.Text.RegularExpressions;
using Wetware.Fuzz.Mutants;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Tests;

/// <summary>The trials of the control plane and the client. One process runs them all, because compiling costs more than running.</summary>
[Medium]
public sealed partial class TrialTests
{
    private const int SeedsPerTrial = 4;

    [Fact]
    public async Task Each_trial_passes()
    {
        Assert.SkipWhen(ClusterSimulator.UnsupportedReason is not null, ClusterSimulator.UnsupportedReason ?? "");

        // The names come from the source, so that a trial that is missing from its list is noticed too.
        var fuzz = Path.Combine(Sources.Root(), "fuzz");
        var trials = Directory
            .EnumerateFiles(Path.Combine(fuzz, "EndToEnd", "Trials"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(static file => TrialMethod().Matches(File.ReadAllText(file)))
            .Select(static method => method.Groups["name"].Value)
            .ToArray();
        Assert.NotEmpty(trials);

        var program = Path.Combine(fuzz, "bin", "Release", "net11.0", "fuzz.dll");
        string[] arguments = [program, "cluster", "--trials", "--runs", $"{SeedsPerTrial * trials.Length}", "--shrinks", "0"];
        var limit = TestContext.Current.CancellationToken;
        using var run = ChildProcess.Start("dotnet", arguments, Pipes.Output);
        await using var abort = limit.Register(run.Kill);
        var lines = (await run.StandardOutput.ReadToEndAsync(limit)).Split('\n', StringSplitOptions.TrimEntries);
        await run.WaitForExitAsync(limit);

        var passed = lines.ToLookup(static line => line.StartsWith("seed ", StringComparison.Ordinal));
        Assert.True(run.ExitCode == 0, string.Join('\n', passed[false]));
        Assert.All(trials, name =>
            Assert.Equal(SeedsPerTrial, passed[true].Count(line => line.EndsWith($", {name}", StringComparison.Ordinal)))
        );
    }

    [GeneratedRegex(
        @"public static (?:async )?\w+ (?<name>\w+?)(?:Async)?\(Trial trial\)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex TrialMethod();
}
