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

    public async Task TryAsync(ulong seed)
    {
        if (await RunAsync(seed, Alive()) is not { } failure)
        {
            return;
        }

        var baseline = await campaign.RunAsync(new(seed), "");
        if (baseline.Problem is not null)
        {
            Console.WriteLine($"FAILED: seed {seed}, without a mutant: {baseline.Text}");
            return;
        }

        await SearchAsync(seed, [.. Alive().Where(number => baseline.Output[number] == '1')], failure);
    }

    private int[] Alive() => [.. Enumerable.Range(0, mutants.Count).Except(Killed)];

    /// <summary>Returns whether the set fails. A set that is known to fail need not run.</summary>
    private async Task<bool> SearchAsync(ulong seed, int[] suspects, string? failure = null)
    {
        if (suspects.Length == 0 || (failure = (suspects.Length > 1 ? failure : null) ?? await RunAsync(seed, suspects)) is null)
        {
            return false;
        }

        if (suspects is [var killed])
        {
            Killed.Add(killed);
            Console.WriteLine($"killed      {mutants[killed]}\n    seed {seed}: {failure}");
            return true;
        }

        // One that no run has reached yet is the likeliest cause.
        int[] fresh = [.. suspects.Except(Reached)];
        var first = fresh.Length > 0 && fresh.Length < suspects.Length ? fresh : suspects[..(suspects.Length / 2)];
        await SearchAsync(seed, [.. suspects.Except(first)], await SearchAsync(seed, first) ? null : failure);
        return true;
    }

    /// <summary>Returns the first line of the failure; null if the run has passed.</summary>
    private async Task<string?> RunAsync(ulong seed, int[] active)
    {
        var result = await campaign.RunAsync(new(seed), string.Join(' ', active));
        if (result.Problem is not null)
        {
            return result.Text.Split('\n')[0];
        }

        Reached.UnionWith(active.Where(number => result.Output[number] == '1'));
        return null;
    }
}
