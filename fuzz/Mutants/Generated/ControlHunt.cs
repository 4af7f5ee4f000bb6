using Wetware.Fuzz.EndToEnd.Trials;
using Wetware.Testing.Deterministic.Runs;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// Finds the mutants that fail a seed of <c>fuzz cluster</c>. Most pairs of a seed and a mutant pass, so mutants run together, and a
/// set that fails is halved (group testing). Only a mutant that fails alone counts as killed.
/// </summary>
internal sealed class ControlHunt(ClusterCampaign campaign, IReadOnlyList<Mutation> mutants)
{
    /// <summary>The mutants that have passed a run which reached them.</summary>
    public HashSet<int> Reached { get; } = [];

    public HashSet<int> Killed { get; } = [];

    /// <summary>The number of runs that have failed without a mutant.</summary>
    public int Faults { get; private set; }

    public Func<Mutation, bool> Includes { get; init; } = static _ => true;

    public Action<Mutation, string>? OnKill { get; init; }

    public int[] Alive() => [.. Enumerable.Range(0, mutants.Count).Except(Killed).Where(number => Includes(mutants[number]))];

    /// <summary>Runs each mutant alone against the trials that reach it, first those that reach most of its file.</summary>
    public async Task TryTrialsAsync(int seeds, int runsMax)
    {
        var runs = new List<(string Trial, ulong Seed, ILookup<string, int> Reached)>();
        foreach (
            var (seed, trial) in Enumerable
                .InfiniteSequence(1UL, 1UL)
                .Take(seeds)
                .SelectMany(static _ => TrialList.Names, ValueTuple.Create)
        )
        {
            if (await FindReachedAsync(seed, trial) is { } reached)
            {
                runs.Add((trial, seed, reached.ToLookup(number => mutants[number].File)));
            }
        }

        foreach (var number in Alive())
        {
            var file = mutants[number].File;
            var reaching = runs.Where(run => run.Reached[file].Contains(number)).OrderByDescending(run => run.Reached[file].Count());
            var inTurns = reaching
                .GroupBy(static run => run.Trial)
                .SelectMany(static same => same.Index())
                .OrderBy(static run => run.Index);
            foreach (var (_, (trial, seed, _)) in inTurns.Take(runsMax))
            {
                if (await RunAsync(seed, [number], trial) is { } failure)
                {
                    Kill(number, $"trial {trial}, seed {seed}: {failure}");
                    break;
                }
            }
        }
    }

    /// <param name="seed">The seed.</param>
    /// <param name="only">A trial or a drill; empty for what the seed chooses.</param>
    public async Task TryAsync(ulong seed, string only = "")
    {
        if (await RunAsync(seed, Alive(), only) is { } failure && await FindReachedAsync(seed, only) is { } reached)
        {
            await SearchAsync(seed, only, [.. Alive().Intersect(reached)], failure);
        }
    }

    /// <summary>Runs a seed without mutants, and returns the mutants that it reaches; null if the run fails.</summary>
    private async Task<int[]?> FindReachedAsync(ulong seed, string trial)
    {
        var baseline = await campaign.RunAsync(new(seed), $"{trial}:");
        if (baseline.Problem is null)
        {
            return [.. Enumerable.Range(0, mutants.Count).Where(number => baseline.Output[number] == '1')];
        }

        Faults++;
        Console.WriteLine($"FAILED: seed {seed}, without a mutant: {baseline.Text}");
        return null;
    }

    private void Kill(int number, string how)
    {
        Killed.Add(number);
        OnKill?.Invoke(mutants[number], how);
        Console.WriteLine($"killed      {mutants[number]}\n    {how}");
    }

    /// <summary>
    /// Finds the mutants in a set that fail alone, and returns whether the set fails. If <c>failure</c> is given, the set is known to fail,
    /// and runs again only if it has a single mutant.
    /// </summary>
    private async Task<bool> SearchAsync(ulong seed, string only, int[] suspects, string? failure = null)
    {
        if (suspects.Length == 0 || (failure = (suspects.Length > 1 ? failure : null) ?? await RunAsync(seed, suspects, only)) is null)
        {
            return false;
        }

        if (suspects is [var killed])
        {
            Kill(killed, $"{only} seed {seed}: {failure}".TrimStart());
            return true;
        }

        // A mutant that no passing run has reached yet is the likeliest cause, so try those first.
        int[] fresh = [.. suspects.Except(Reached)];
        var first = fresh.Length > 0 && fresh.Length < suspects.Length ? fresh : suspects[..(suspects.Length / 2)];
        await SearchAsync(seed, only, [.. suspects.Except(first)], await SearchAsync(seed, only, first) ? null : failure);
        return true;
    }

    /// <summary>Returns the first line of the failure; null if the run has passed.</summary>
    private async Task<string?> RunAsync(ulong seed, int[] active, string trial)
    {
        var result = await campaign.RunAsync(new(seed), $"{trial}:{string.Join(' ', active)}");
        if (result.Problem is not null)
        {
            return result.Text.Split('\n')[0];
        }

        Reached.UnionWith(active.Where(number => result.Output[number] == '1'));
        return null;
    }
}
