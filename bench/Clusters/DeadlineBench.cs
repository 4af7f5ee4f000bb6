using System.CommandLine;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Bench.Clusters;

/// <summary>
/// Lets millions of messages or keys become due or expire at the same moment, on three real nodes (<c>ww start</c>, default options). Fails
/// if that costs an election, or if another client's p99 is 100 ms or more. The smoke run only checks that the work gets done, because its
/// host may be busy.
/// </summary>
internal static class DeadlineBench
{
    private const int Nodes = 3;
    private const int SmokeItems = 20_000;

    /// <summary>
    /// The messages or keys per second that the set-up stores on a slow host. It is used to set the deadline late enough.
    /// </summary>
    private const int SetUpRate = 70_000;

    public static Command Command()
    {
        var kind = new Argument<MassDeadline.Kind?>("kind") { Description = "Only one kind of items.", Arity = ArgumentArity.ZeroOrOne };
        var items = new CountOption("--items", 5_000_000, "The messages or keys with one deadline.", min: 1);
        var lead = new CountOption("--lead", 0, "Seconds from the start of the set-up to the deadline; 0 estimates them.");
        var smoke = new SmokeOption();
        var command = new Command("deadline", "Three nodes: elections and another client's latency when millions of items are due at once.")
        {
            kind,
            items,
            lead,
            smoke,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var isSmoke = parsed.GetValue(smoke);
                var count = isSmoke ? SmokeItems : parsed.GetValue(items);
                var kinds =
                    parsed.GetValue(kind) is { } one ? [one]
                    : isSmoke ? [MassDeadline.Kind.Delays]
                    : Enum.GetValues<MassDeadline.Kind>();
                var seconds = parsed.GetValue(lead) is > 0 and var given ? given : (isSmoke ? 1 : 5) + (count / SetUpRate);
                return RunAsync(kinds, count, TimeSpan.FromSeconds(seconds), isSmoke, cancellationToken);
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(
        MassDeadline.Kind[] kinds,
        int items,
        TimeSpan lead,
        bool isSmoke,
        CancellationToken cancellationToken
    )
    {
        Console.WriteLine("| what | measured |");
        Console.WriteLine("| --- | --- |");
        var isMet = true;
        foreach (var kind in kinds)
        {
            using var cluster = new Cluster(options: [], hasSmallDisks: false, hasLan: false);
            try
            {
                while (cluster.Hosts.Count < Nodes)
                {
                    cluster.Add();
                }

                isMet &= await new MassDeadline(cluster, kind, items).RunAsync(lead, cancellationToken) || isSmoke;
            }
            catch (Exception failure)
                when (failure is ProcessFailure or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                Console.WriteLine($"FAILED: {failure.Message}\n{cluster.LastWords()}");
                return 1;
            }
        }

        return isMet ? 0 : 1;
    }
}
