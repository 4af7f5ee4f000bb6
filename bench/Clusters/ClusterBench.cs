using System.CommandLine;
using System.Globalization;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Bench.Clusters;

/// <summary>
/// Measures a cluster of three real nodes (<c>ww start</c>, default options) as its clients and operators see it: the longest time without
/// a write when the leader fails, the duration of restarts, the space on disk, and how fast a new member gets its state. Fails if a message
/// is lost or exists twice.
/// </summary>
internal static class ClusterBench
{
    private const string Gaps = "gaps";
    private const string Groups = "groups";
    private const string State = "state";
    private const string Memory = "memory";
    private const int SmallMessages = 1_000_000;
    private const int Nodes = 3;

    public static Command Command()
    {
        var part = new Argument<string?>("part")
        {
            Description = "Only a part. 'groups' measures the gaps of a placement group on four nodes.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        part.AcceptOnlyFromAmong(Gaps, Groups, State, Memory);
        var rounds = new CountOption("--rounds", 3, "How often each fault happens.", min: 1);
        var megabytes = new CountOption("--megabytes", 512, "The size of the state.", min: 8);
        var smoke = new SmokeOption();
        var command = new Command("cluster", "Three nodes: write gaps when the leader fails, restarts, disk space, new members, memory.")
        {
            part,
            rounds,
            megabytes,
            smoke,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(smoke)
                    ? RunAsync(Gaps, rounds: 1, megabytes: 0, isSmoke: true, cancellationToken)
                    : RunAsync(
                        parsed.GetValue(part),
                        parsed.GetValue(rounds),
                        parsed.GetValue(megabytes),
                        isSmoke: false,
                        cancellationToken
                    )
        );
        return command;
    }

    private static async Task<int> RunAsync(string? part, int rounds, int megabytes, bool isSmoke, CancellationToken cancellationToken)
    {
        using var cluster = new Cluster(options: [], hasSmallDisks: false);
        try
        {
            while (cluster.Hosts.Count < Nodes + (part == Groups ? 1 : 0))
            {
                cluster.Add();
            }

            await cluster.SettledAsync(cancellationToken);
            Console.WriteLine("| what | measured |");
            Console.WriteLine("| --- | --- |");
            if (part == Groups)
            {
                await cluster.GrowAsync(2, Written.Queue, "other", cancellationToken);
            }

            if (part is null or Gaps or Groups)
            {
                await new WriteGaps(cluster).RunAsync(rounds, isSmoke, cancellationToken);
            }

            if (part is null or State)
            {
                await new FullState(cluster).RunAsync((long)megabytes << 20, rounds, cancellationToken);
            }

            if (part is null or Memory)
            {
                await new LiveMemory(cluster).RunAsync(SmallMessages, cancellationToken);
            }

            return 0;
        }
        catch (Exception failure)
            when (failure is ProcessFailure or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"FAILED: {failure.Message}\n{cluster.LastWords()}"));
            return 1;
        }
    }
}
