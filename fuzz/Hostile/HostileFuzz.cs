using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// Attackers against a cluster of real nodes (<c>ww start</c>), beside honest clients. No node may end or take more memory than its quota
/// allows, and no honest client may lose a message, receive one twice, or be locked out.
/// </summary>
internal static class HostileFuzz
{
    private const int Nodes = 3;
    private const int Publishers = 2;
    private const int AttacksAtOnceMax = 3;

    /// <summary>One of the nodes may open only this many file descriptors, so that attackers can exhaust them.</summary>
    private const int FewDescriptors = 300;

    /// <summary>
    /// The limit of each node's heap, as in a small container: 40 MB that a quiet node takes, 32 MB for its peers (an eighth of the limit),
    /// and twice as much for what it does for them. The rest is garbage between two collections. The runtime ends a node that needs more.
    /// </summary>
    private const long HeapBytesMax = 256L << 20;

    /// <summary>The part of a node's memory that all of its peers can take together, as Node/Runtime/Platform/Net/Limits.cs says.</summary>
    private const int PeersShare = 8;

    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(3);

    public static Command Command()
    {
        var (seed, minutes) = (new SeedOption(), new MinutesOption(10));
        var each = new Option<double>("--each") { Description = "Runs every attack once, for so many seconds, instead of random ones." };
        var only = new Option<string?>("--only")
        {
            Description = "Runs only attacks whose names contain this. With --each, A+B runs both at once, and A,B in turn.",
        };
        var from = new Option<string?>("--from") { Description = "Leaves out the attacks before this one, to continue an earlier run." };
        var traitor = new Option<bool>("--traitor")
        {
            Description = "One member of the consensus sends forged messages, instead of all attacks.",
        };
        var list = new Command("list", "Prints the names of the attacks over the network. Fails if it does not know an RPC interface.");
        list.SetAction(static _ => Array.ForEach(Attacker.All, static attack => Console.WriteLine(attack.Name)));
        var command = new Command(
            "hostile",
            "Real nodes under attack: floods, garbage, half messages, false members, beside honest clients."
        )
        {
            seed,
            minutes,
            each,
            only,
            from,
            traitor,
            list,
            Attacker.Command(),
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                RunAsync(
                    seed.Of(parsed),
                    TimeSpan.FromMinutes(parsed.GetValue(minutes)),
                    TimeSpan.FromSeconds(parsed.GetValue(each)),
                    parsed.GetValue(only) ?? "",
                    parsed.GetValue(from) ?? "",
                    parsed.GetValue(traitor),
                    cancellationToken
                )
        );
        return command;
    }

    private static async Task<int> RunAsync(
        ulong seed,
        TimeSpan time,
        TimeSpan each,
        string only,
        string from,
        bool hasTraitor,
        CancellationToken cancellationToken
    )
    {
        // The limit of the heap is for the nodes, so the attacker starts before it is set.
        using var attacker = new Attacker();
        Environment.SetEnvironmentVariable("DOTNET_GCHeapHardLimit", HeapBytesMax.ToString("x", CultureInfo.InvariantCulture));
        using var cluster = new Cluster([], hasSmallDisks: false);
        try
        {
            while (cluster.Hosts.Count < Nodes - 1)
            {
                cluster.Add();
            }

            var last = cluster.Add(hasClock: RealHost.HasClocks && each == TimeSpan.Zero, descriptorsMax: FewDescriptors);
            var attacks = Attacker
                .All.Concat(each == TimeSpan.Zero ? ClockAttacks.All(last) : [])
                .Where(attack => only.Split(['+', ','], StringSplitOptions.TrimEntries).Any(attack.Name.Contains))
                .SkipWhile(attack => from.Length > 0 && attack.Name != from)
                .ToArray();
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"seed {seed}, {attacks.Length} attacks"));
            await cluster.SettledAsync(cancellationToken).ConfigureAwait(false);
            var random = new Prng(seed);
            if (hasTraitor)
            {
                await Traitor.RunAsync(cluster, time, random, cancellationToken).ConfigureAwait(false);
                return 0;
            }

            await FillAsync(cluster, cancellationToken).ConfigureAwait(false);
            var rounds = each > TimeSpan.Zero ? InTurn(attacks, each, only.Contains('+')) : AtRandom(attacks, time, random.Fork());
            await WithHonestClientsAsync(cluster, attacker, rounds, random, cancellationToken).ConfigureAwait(false);
            return 0;
        }
        catch (ProcessFailure failure)
        {
            Console.WriteLine($"FAILED: {failure.Message}\n{cluster.LastWords()}");
            Console.WriteLine(
                "the same attacks, though not the same moments: dotnet run -c Release --project fuzz -- hostile "
                    + string.Create(CultureInfo.InvariantCulture, $"--seed {seed} --minutes {time.TotalMinutes}")
                    + (each > TimeSpan.Zero ? string.Create(CultureInfo.InvariantCulture, $" --each {each.TotalSeconds}") : "")
                    + (only.Length > 0 ? $" --only {only}" : "")
                    + (from.Length > 0 ? $" --from {from}" : "")
                    + (hasTraitor ? " --traitor" : "")
            );
            return 1;
        }
    }

    /// <summary>Adds queues and keys, so that small calls have large answers.</summary>
    private static async Task FillAsync(Cluster cluster, CancellationToken stop)
    {
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        var value = new byte[16 << 10];
        await Parallel.ForAsync(0, 200, stop, async (i, limit) =>
        {
            await client.Session.Keys.PutAsync($"filler/{i}", value, cancellationToken: limit);
            await (await client.Session.Queues.OpenAsync($"filler/{i}", default, limit)).PublishAsync(value, default, limit);
        });
    }

    private static IEnumerable<Round> InTurn(Attack[] attacks, TimeSpan each, bool atOnce) =>
        attacks.Chunk(atOnce ? int.MaxValue : 1).Select(some => new Round(some, each < s_quiet ? TimeSpan.Zero : s_quiet, each));

    private static IEnumerable<Round> AtRandom(Attack[] attacks, TimeSpan time, Prng random)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < time; )
        {
            var chosen = new Attack[random.Between(1, AttacksAtOnceMax)];
            for (var i = 0; i < chosen.Length; i++)
            {
                chosen[i] = attacks[(int)random.Below((ulong)attacks.Length)];
            }

            yield return new Round(chosen, TimeSpan.Zero, TimeSpan.FromSeconds(random.Between(2, 10)));
        }
    }

    private static async Task WithHonestClientsAsync(
        Cluster cluster,
        Attacker attacker,
        IEnumerable<Round> rounds,
        Prng random,
        CancellationToken cancellationToken
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ledger = new Ledger();
        var clients = new Clients(ledger, new Gaps(Publishers), () => cluster.Addresses);
        var leases = new LeaseWatch(() => cluster.Addresses);
        var watches = cluster.Hosts.Select(static host => new Watch(host)).ToArray();
        var (seeds, count, excesses) = (random.Fork(), 0, new List<string>());
        Task[] all =
        [
            Task.Run(
                async () =>
                    count = await AttackAsync(cluster, attacker, watches, rounds, excesses, random, end.Token).ConfigureAwait(false),
                end.Token
            ),
            .. watches.Select(watch => Task.Run(() => watch.RunAsync(end.Token), end.Token)),
            .. Enumerable.Range(0, Publishers).Select(i => Later(seeds.Fork(), draws => clients.PublishAsync(i, draws, end.Token))),
            Later(seeds.Fork(), draws => clients.ConsumeAsync(draws, end.Token)),
            Task.Run(() => leases.RunAsync(end.Token), end.Token),
        ];
        var first = await Task.WhenAny(all).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
        await Task.WhenAll(all).ConfigureAwait(false);
        await cluster.AgreedAsync(cancellationToken).ConfigureAwait(false);
        ledger.Check(
            await cluster.ReadAsync(Clients.Queue).ConfigureAwait(false),
            await cluster.ReadAsync(Clients.Other).ConfigureAwait(false)
        );
        if (excesses.Count > 0)
        {
            throw new ProcessFailure($"{excesses.Count} of {count} rounds took too much\n{string.Join('\n', excesses)}");
        }

        Console.WriteLine(
            $"ok: {count} rounds; {ledger.Published} honest messages published, {ledger.Acked} acked, none lost, none twice; "
                + $"{leases.Held} leases kept"
        );
    }

    private static async Task<int> AttackAsync(
        Cluster cluster,
        Attacker attacker,
        Watch[] watches,
        IEnumerable<Round> rounds,
        List<string> excesses,
        Prng random,
        CancellationToken end
    )
    {
        await Task.Delay(s_quiet, end).ConfigureAwait(false);
        // The first answers include the login and JIT compilation, and would make the quiet node look slow.
        Array.ForEach(watches, static watch => watch.Begin());
        await Task.Delay(TimeSpan.FromTicks(Math.Max(s_quiet.Ticks, rounds.FirstOrDefault()?.Time.Ticks ?? 0)), end).ConfigureAwait(false);
        Console.WriteLine("quiet: " + string.Join("; ", watches.AsEnumerable()));
        Array.ForEach(watches, static watch => watch.IsQuiet());
        var slowdowns = new List<double>();
        foreach (var (attacks, rest, time) in rounds)
        {
            await Task.Delay(rest, end).ConfigureAwait(false);
            Array.ForEach(watches, static watch => watch.Begin());
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(end);
            limit.CancelAfter(time);
            var target = cluster.Hosts[random.Between(0, Nodes - 1)];
            var remote = attacker.RunAsync(attacks.Where(Attacker.All.Contains), target.Address, random.Next(), time, end);
            var local = Attack.RunAllAsync(attacks.Except(Attacker.All), target.Address, random.Fork(), limit.Token);
            await Task.WhenAll(remote, local).WaitAsync(end).ConfigureAwait(false);
            slowdowns.Add(watches[cluster.Hosts.IndexOf(target)].Slowdown);
            Console.WriteLine(
                $"{string.Join(" + ", attacks.Select(static attack => attack.Name))} on {target.Number}: "
                    + string.Join("; ", watches.AsEnumerable())
            );
            var found = watches.Select(static watch => watch.ExcessMemory(HeapBytesMax / PeersShare)).ToList();
            if (attacks.Length == 1)
            {
                found.Add(watches[cluster.Hosts.IndexOf(target)].ExcessTime(watches.Where((_, i) => cluster.Hosts[i] != target)));
            }

            foreach (var excess in found.OfType<string>())
            {
                Console.WriteLine($"  TOO MUCH: {excess}");
                excesses.Add($"{string.Join(" + ", attacks.Select(static attack => attack.Name))}: {excess}");
            }
        }

        Console.WriteLine($"the p99 of the attacked node was within twice the quiet one in {slowdowns.Count(static s => s <= 2)} rounds");
        return slowdowns.Count;
    }

    private static Task Later(Prng random, Func<Prng, Task> run) => Task.Run(() => run(random), CancellationToken.None);

    /// <summary>Some attacks at once.</summary>
    /// <param name="Attacks">The attacks.</param>
    /// <param name="Rest">
    /// The pause before the round, in which the nodes release the memory of the previous round. So each round is judged alone.
    /// </param>
    /// <param name="Time">How long they run.</param>
    private sealed record Round(Attack[] Attacks, TimeSpan Rest, TimeSpan Time);
}
