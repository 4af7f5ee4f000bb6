using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Linearizability;
using Wetware.Tooling;

namespace Wetware.Bench.Checker;

/// <summary>
/// Measures the linearizability checkers: published register histories by search, a long queue history by the specialised checker for
/// queues, and a longer register history by its certificate, which is the log index of each reply. Fails if a result is wrong.
/// </summary>
internal sealed class CheckerBench
{
    private const int Clients = 16;
    private const int Rounds = 5;

    // The numbers of the linearizable ones among the 52 published Jepsen histories of etcd, according to their publishers.
    private static readonly int[] s_linearizable = [2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51];

    private readonly MedianTable _table = new();

    public static Command Command()
    {
        var command = SmokeOption.Command(
            "checker",
            "Linearizability: register histories by search, a queue history by the monitor, a certificate.",
            Run
        );
        var file = new Argument<FileInfo>("file")
        {
            Description = "A history of a map, such as porcupine's c50-ok.txt.",
        }.AcceptExistingOnly();
        var history = new Command("history", "Times the check of a file. Exits with 1 unless it is linearizable.") { file };
        history.SetAction(parsed => Judge(parsed.GetValue(file)!));
        command.Subcommands.Add(history);
        return command;
    }

    private static int Judge(FileInfo file)
    {
        try
        {
            var (history, verdict) = (Read(file.FullName), Verdict.Undecided);
            foreach (var run in new[] { "with the JIT", "again" })
            {
                var clock = Stopwatch.StartNew();
                verdict = history.Check("map").Verdict;
                Console.WriteLine(
                    FormattableString.Invariant($"| {file.Name}, {run}: {verdict} | {clock.Elapsed.TotalMilliseconds:0.0} ms |")
                );
            }

            return verdict == Verdict.Linearizable ? 0 : 1;
        }
        catch (HistoryFormatException failure)
        {
            Console.Error.WriteLine($"{file.Name}: {failure.Message}");
            return 2;
        }
    }

    private static int Run(bool isSmoke)
    {
        var (bench, rounds, isRight) = (new CheckerBench(), isSmoke ? 1 : Rounds, true);
        for (var round = 1; round <= rounds; round++)
        {
            Console.Error.WriteLine($"round {round} of {rounds}");
            isRight &= bench.RunRound(round, isSmoke);
        }

        Console.WriteLine($"Each figure is the median of {rounds} rounds.\n");
        bench._table.Print();
        return isRight ? 0 : 1;
    }

    private bool RunRound(int round, bool isSmoke)
    {
        var scale = isSmoke ? 100 : 1;
        var isRight =
            Registers()
            & Timeouts(10_000 / scale)
            & Keys(50)
            & Map(100_000 / scale)
            & Map(1_000_000 / scale)
            & Queue(100_000 / scale)
            & Queue(1_000_000 / scale)
            & CertificateOf(10_000_000 / scale)
            & Simulator(300 / scale);
        foreach (var kind in ScheduleBench.Kinds)
        {
            _table.Add($"a schedule of Explore, {kind}", $"{ScheduleBench.Measure(kind, 300 / scale).TotalMicroseconds:0} µs");
        }

        foreach (var (race, own, rival) in RaceBench.Measure(seed: (ulong)round, isSmoke))
        {
            _table.Add($"time to find a race: {race}", $"Explore {own}, CsCheck {rival}");
        }

        return isRight;
    }

    private bool Registers()
    {
        if (Path.Combine(Tooling.ConformanceFolder.FullPath, "linearizability/jepsen") is var folder && !Directory.Exists(folder))
        {
            _table.Add("52 compare-and-swap register histories", $"skipped: {folder} is absent");
            return true;
        }

        var histories = Directory.GetFiles(folder, "etcd_*.log").Order(StringComparer.Ordinal).Select(Load).ToArray();
        var (wrong, slowest, total) = (0, TimeSpan.Zero, TimeSpan.Zero);
        // The first round includes the JIT.
        for (var round = 0; round < 2; round++)
        {
            (wrong, slowest, total) = (0, TimeSpan.Zero, TimeSpan.Zero);
            foreach (var (number, history) in histories)
            {
                var clock = Stopwatch.StartNew();
                var verdict = history.Check("cas-register").Verdict;
                total += clock.Elapsed;
                slowest = clock.Elapsed > slowest ? clock.Elapsed : slowest;
                wrong += verdict == (s_linearizable.Contains(number) ? Verdict.Linearizable : Verdict.NotLinearizable) ? 0 : 1;
            }
        }

        _table.Add(
            $"{histories.Length} compare-and-swap register histories",
            $"{wrong} wrong, on average {total.TotalMilliseconds / histories.Length:0.00} ms, at most {slowest.TotalMilliseconds:0.0} ms"
        );
        return wrong == 0;
    }

    /// <summary>
    /// Checks a register history in which calls time out, as in a fault test. A write that times out may or may not take effect. Then it
    /// checks the same history with one stale read, which must be rejected.
    /// </summary>
    private bool Timeouts(int operations)
    {
        const int Callers = 10;
        var (random, value) = (new Prng(5), -1);
        var history = new Operation<RegisterCall<int>, object?>[operations];
        for (var i = 0; i < operations; i++)
        {
            var (isWrite, timesOut) = (random.Chance(0.5), random.Chance(0.1));
            value = isWrite && (!timesOut || random.Chance(0.5)) ? i : value;
            var (invoked, returned) = ((8L * i) - (long)random.Below(4 * Callers), (8L * i) + (long)random.Below(4 * Callers));
            history[i] = new(
                i % Callers,
                new(isWrite ? Verb.Write : Verb.Read, i),
                value,
                invoked,
                returned,
                timesOut ? CallOutcome.Unknown : CallOutcome.Known
            );
        }

        var holds = Decide("valid") == Verdict.Linearizable;
        var read = Array.FindLastIndex(history, static one => one is { Input.Verb: Verb.Read, Outcome: CallOutcome.Known });
        var written = Array.FindLastIndex(history, read - (5 * Callers), static one =>
            one is { Input.Verb: Verb.Write, Outcome: CallOutcome.Known }
        );
        history[read] = history[read] with { Output = written };
        return holds & (Decide("invalid") == Verdict.NotLinearizable);

        Verdict Decide(string kind)
        {
            var clock = Stopwatch.StartNew();
            var result = Model.Register(-1).Check(history);
            var decided = clock.Elapsed;
            _ = result.Explanation;
            _table.Add(
                $"{operations} register calls, {Callers} clients, 10 % timeouts, {kind}",
                $"{decided.TotalMilliseconds:0} ms, {clock.Elapsed.TotalMilliseconds:0} ms with the report"
            );
            return result.Verdict;
        }
    }

    /// <summary>Many clients append to a few keys and read them, so that most orders of concurrent operations are wrong.</summary>
    private bool Keys(int clients)
    {
        var random = new Prng(3);
        var values = new string[10];
        Array.Fill(values, "");
        var history = new Operation<MapCall<string, string>, object?>[40 * clients];
        for (var i = 0; i < history.Length; i++)
        {
            var key = (int)random.Below((ulong)values.Length);
            var call = MapCall<string, string>.Get($"{key}");
            if (random.Chance(0.5))
            {
                call = MapCall<string, string>.Append($"{key}", $"x {i} y");
                values[key] += call.Value;
            }

            // Each client has one operation at a time.
            var (time, spread) = (8L * i, 4 * clients);
            history[i] = new(
                i % clients,
                call,
                values[key],
                time - (long)random.Below((ulong)spread),
                time + 1 + (long)random.Below((ulong)spread)
            );
        }

        var model = Model.Map<string, string>(missing: "");
        model.Check(history);
        var clock = Stopwatch.StartNew();
        var verdict = model.Check(history).Verdict;
        _table.Add(
            $"{history.Length} appends and reads of {values.Length} keys, {clients} clients",
            $"{clock.Elapsed.TotalMilliseconds:0.0} ms"
        );
        return verdict == Verdict.Linearizable;
    }

    /// <summary>Reads and writes of a thousand keys.</summary>
    private bool Map(int operations)
    {
        var (random, values) = (new Prng(4), new object?[1000]);
        var history = new Operation<MapCall<int, int>, object?>[operations];
        for (var i = 0; i < operations; i++)
        {
            var (key, isWrite) = ((int)random.Below((ulong)values.Length), random.Chance(0.5));
            values[key] = isWrite ? i : values[key];
            history[i] = At(ref random, i, isWrite ? MapCall<int, int>.Put(key, i) : MapCall<int, int>.Get(key), values[key]);
        }

        return Measure($"map history of {operations} operations, {Clients} clients", () => Model.Map<int, int>().Check(history));
    }

    /// <summary>Checks overlapping operations of a correct queue, and the same with two exchanged results.</summary>
    private bool Queue(int operations)
    {
        var (random, contents) = (new Prng(1), new Queue<object>());
        var history = new Operation<QueueCall<long>, object?>[operations];
        for (var i = 0; i < operations; i++)
        {
            if (random.Chance(0.5))
            {
                contents.Enqueue((long)i);
                history[i] = At(ref random, i, QueueCall<long>.Enqueue(i), null);
            }
            else
            {
                history[i] = At(ref random, i, QueueCall<long>.Dequeue(), contents.TryDequeue(out var value) ? value : null);
            }
        }

        var holds = Measure($"queue history of {operations} operations, {Clients} clients", () => Model.Queue<long>().Check(history));
        var (a, b) = (Array.FindIndex(history, one => one.Output is not null), Array.FindLastIndex(history, one => one.Output is not null));
        (history[a], history[b]) = (history[a] with { Output = history[b].Output }, history[b] with { Output = history[a].Output });
        return holds && Model.Queue<long>().Check(history).Verdict == Verdict.NotLinearizable;
    }

    /// <summary>
    /// Times a whole simulated test of a user's state machine: generating the scenarios, running the cluster, the replays of its log, and
    /// the check of each history.
    /// </summary>
    private bool Simulator(int scenarios)
    {
        _ = LedgerScenario.Run(new() { Seed = 1, Scenarios = scenarios / 2 });
        var clock = Stopwatch.StartNew();
        var summary = LedgerScenario.Run(new() { Seed = 2, Scenarios = scenarios });
        _table.Add(
            $"simulator, {scenarios} scenarios of a ledger, one thread",
            $"{summary.Events / clock.Elapsed.TotalSeconds:#,0} events/s"
        );
        return summary.Calls > 0;
    }

    private bool Measure(string what, Func<CheckResult> check)
    {
        // The first run includes the JIT.
        _ = check();
        var (clock, allocated) = (Stopwatch.StartNew(), GC.GetAllocatedBytesForCurrentThread());
        var verdict = check().Verdict;
        _table.Add(
            what,
            $"{clock.Elapsed.TotalSeconds:0.00} s, {(GC.GetAllocatedBytesForCurrentThread() - allocated) >> 20} MiB allocated"
        );
        return verdict == Verdict.Linearizable;
    }

    private bool CertificateOf(int operations)
    {
        var (random, value, index) = (new Prng(2), (object)0, 1UL);
        var replies = new Certified<RegisterCall<int>, object?>[operations];
        for (var i = 0; i < operations; i++)
        {
            var isWrite = random.Chance(0.5);
            (value, index) = isWrite ? (i, index + 1) : (value, index);
            replies[i] = new(At(ref random, i, isWrite ? RegisterCall<int>.Write(i) : RegisterCall<int>.Read(), value), index);
        }

        // In the order of the replies, not of the log.
        Array.Sort(replies, (left, right) => left.Operation.Returned.CompareTo(right.Operation.Returned));
        var clock = Stopwatch.StartNew();
        var holds = Certificate.FindFault(Model.Register<int>(), replies) is null;
        _table.Add($"certificate of {operations} operations", $"{clock.Elapsed.TotalSeconds:0.00} s");
        var at = Array.FindLastIndex(replies, reply => reply.Operation.Input.Verb == Verb.Read);
        replies[at] = replies[at] with { Operation = replies[at].Operation with { Output = -1 } };
        return holds && Certificate.FindFault(Model.Register<int>(), replies) is not null;
    }

    /// <summary>
    /// Creates operation number <c>i</c>, which takes effect at time <c>8 * i</c>. It is invoked a random time before that, and returns a
    /// random time after.
    /// </summary>
    private static Operation<TCall, object?> At<TCall>(ref Prng random, int i, TCall call, object? output) =>
        new(i % Clients, call, output, (8L * i) - (long)random.Below(4 * Clients), (8L * i) + 1 + (long)random.Below(4 * Clients));

    private static (int Number, HistoryFile History) Load(string file) =>
        (int.Parse(Path.GetFileNameWithoutExtension(file)["etcd_".Length..], CultureInfo.InvariantCulture), Read(file));

    private static HistoryFile Read(string file)
    {
        using var text = File.OpenText(file);
        return HistoryFile.Read(text);
    }
}
