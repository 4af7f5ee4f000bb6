using System.Diagnostics;
using Wetware.Fuzz.EndToEnd;
using Wetware.Fuzz.EndToEnd.Trials;
using Wetware.Testing.Deterministic.Runs;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Runs each trial and each drill of <c>fuzz cluster</c> once against the mutants that have survived so far, for a limited time.</summary>
internal static class DrillRun
{
    /// <returns>Whether all have run.</returns>
    public static async Task<bool> RunAsync(
        List<(MutationScope Scope, Schemata Sample, Fate[] Fates)> parts,
        Journal journal,
        TimeSpan time
    )
    {
        var clock = Stopwatch.StartNew();
        var ordered = parts.OrderBy(static part => Array.IndexOf(ControlMutants.Assemblies, part.Scope.Assembly)).ToList();
        var build = string.Join(' ', ordered.Select(static part => Path.GetFileNameWithoutExtension(part.Sample.Image)));
        var alive = ordered
            .SelectMany(static part => part.Fates)
            .Where(static fate => !fate.IsKilled)
            .Select(static fate => fate.Mutant.Id)
            .ToHashSet();
        string[] images = [.. ordered.Select(static part => CopyAs(part.Sample.Image, part.Scope.Assembly))];
        using var campaign = new ClusterCampaign(ControlMutants.RunMutatedAsync, ClusterScenario.Options, images, CancellationToken.None);
        var hunt = new ControlHunt(campaign, [.. ordered.SelectMany(static part => part.Sample.Mutants)])
        {
            Includes = mutant => alive.Contains(mutant.Id),
            OnKill = (mutant, how) => journal.Add(mutant.Id, Fate.ByDrills, how),
        };
        foreach (var name in TrialList.Names.Concat(DefaultMix.AllDrillNames).Where(name => journal.Find(name, build) is null))
        {
            if (clock.Elapsed >= time)
            {
                return false;
            }

            Console.Error.WriteLine($"{clock.Elapsed:hh\\:mm\\:ss} {name}: {hunt.Alive().Length} mutants to try");
            await hunt.TryAsync(seed: 1, name);
            journal.Add(name, build, "done");
        }

        return true;
    }

    private static string CopyAs(string image, string assembly) =>
        new FileInfo(image).CopyTo(Path.Combine(Path.GetDirectoryName(image)!, $"{assembly}.dll"), overwrite: true).FullName;
}
