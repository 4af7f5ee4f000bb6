using Wetware.Membership.Gossip;

namespace Wetware.Fuzz.Membership;

/// <summary>Simulates a cluster in virtual time, and measures its behavior.</summary>
internal static class MembershipFuzz
{
    /// <summary>Runs all scenarios, or only the one with the given name.</summary>
    internal static int Run(ulong seed, int nodes, string scenario)
    {
        Console.WriteLine(
            $"seed {seed}, {nodes} nodes; replay with: fuzz membership --seed {seed} --nodes "
                + $"{nodes}{(scenario.Length > 0 ? " --scenario " + scenario : "")}"
        );
        var scenarios = new Scenarios(seed, nodes, GossipOptions.Default);
        var failures = scenarios.Run(scenario);
        Console.WriteLine($"\n| {nodes} nodes, virtual time | measured | limit |\n| --- | --- | --- |");
        foreach (var (what, value, limit) in scenarios.Measurements)
        {
            Console.WriteLine($"| {what} | {value} | {limit} |");
        }

        foreach (var failure in failures)
        {
            Console.WriteLine("FAILED: " + failure);
        }

        return failures.Count == 0 ? 0 : 1;
    }
}
