using System.CommandLine;
using System.Globalization;
using Wetware.Fuzz.Raft;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// The process in which mutants run. Each input line names a mutant, and a seed or a test to run. The process answers with a line that has
/// the result.
/// </summary>
internal static class TrialServer
{
    /// <summary>The start of an answer without a failure. The reached mutants follow.</summary>
    public const string Passed = "passed ";

    public static Command Command()
    {
        var (path, events) = (new Argument<string>("image"), new Argument<long>("steps"));
        var command = new Command("child") { path, events };
        command.Hidden = true;
        command.SetAction(parsed => Serve(parsed.GetValue(path)!, parsed.GetValue(events)));
        return command;
    }

    private static void Serve(string path, long events)
    {
        var assembly = System.Reflection.AssemblyName.GetAssemblyName(path).Name;
        var scope = MutationScope.Storage.Single(part => part.Scope.Assembly == assembly).Scope;
        var (context, answers) = (new MutantContext(scope.Assembly, File.ReadAllBytes(path)), Console.Out);
        var hunt = context.LoadFromAssemblyName(typeof(RaftHunt).Assembly.GetName()).GetType(typeof(RaftHunt).FullName!)!;
        var activate = context.LoadFromAssemblyName(new(scope.Assembly)).GetType("MutantSwitch")!.GetMethod("Activate")!;
        var tests = new Lazy<LibraryTests>(() => new(context, scope.Tests!));
        Console.SetOut(TextWriter.Null);
        while (Console.ReadLine()?.Split(' ') is [var mutant, .. var trial])
        {
            var reached = (byte[])activate.Invoke(null, [new[] { int.Parse(mutant, CultureInfo.InvariantCulture) }])!;
            var failure = trial is ["seed", var seed]
                ? Simulate(ulong.Parse(seed, CultureInfo.InvariantCulture))
                : tests.Value.Run(trial[0]);
            answers.WriteLine(failure?.ReplaceLineEndings(" ") ?? (Passed + Convert.ToBase64String(reached)));
        }

        string? Simulate(ulong seed) =>
            hunt.GetMethod(nameof(RaftHunt.Run))!.Invoke(null, [(int)World.Mix, seed, 1UL, events]) is (ulong, long, string reason)
                ? reason
                : null;
    }
}
