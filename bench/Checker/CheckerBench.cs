using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Core;
using Wetware.Fuzz.Linearizability;
using Wetware.Tooling;

namespace Wetware.Bench.Checker;

/// <summary>
/// Measures the linearizability checkers: published register histories by search, a long queue history by the monitor, and a longer one by
/// its certificate. Fails if a result is wrong.
/// </summary>
internal static class CheckerBench
{
    private const int Clients = 16;

    // The linearizable ones among the 52 published histories, according to their publishers.
    private static readonly int[] s_linearizable = [2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51];

    public static Command Command()
    {
        var command = SmokeOption.Command(
            "checker",
            "Linearizability: register histories by search, a queue history by the monitor, a certificate.",
            Run
        );
        var file = new Argument<FileInfo>("file")
        {
            Description = "A history in porcupine's format, such as its c50-ok.txt.",
        }.AcceptExistingOnly();
        var history = new Command("history", "Judges a history of keys and values.") { file };
        history.SetAction(parsed => Judge(parsed.GetValue(file)!));
        command.Subcommands.Add(history);
        return command;
    }

    private static void Judge(FileInfo file)
    {
        using var text = file.OpenText();
        var (history, checker) = (KeyValueLog.Read(text), new Checker<string, KeyValueCall>(new KeyValueModel()));
        foreach (var run in new[] { "with the JIT", "again" })
        {
            var clock = Stopwatch.StartNew();
            var verdict = checker.Check(history.Operations, TimeSpan.FromMinutes(1)).Verdict;
            Row($"{file.Name}, {run}: {verdict}", $"{clock.Elapsed.TotalMilliseconds:0.0} ms");
        }
    }

    private static int Run(bool isSmoke)
    {
        var scale = isSmoke ? 100 : 1;
        Console.WriteLine("| what | measured |");
        Console.WriteLine("| --- | --- |");
        var isRight = Registers() & Keys(50) & Queue(1_000_000 / scale) & CertificateOf(10_000_000 / scale);
        return isRight ? 0 : 1;
    }

    private static bool Registers()
    {
        if (Path.Combine(Tooling.ConformanceFolder.FullPath, "linearizability/jepsen") is var folder && !Directory.Exists(folder))
        {
            Console.WriteLine($"| 52 compare-and-swap register histories | skipped: {folder} is absent |");
            return true;
        }

        var checker = new Checker<long, RegisterCall>(new RegisterModel());
        var histories = Directory.GetFiles(folder, "etcd_*.log").Order(StringComparer.Ordinal).Select(Load).ToArray();
        var (wrong, slowest, total) = (0, TimeSpan.Zero, TimeSpan.Zero);
        // The first round includes the JIT.
        for (var round = 0; round < 2; round++)
        {
            (wrong, slowest, total) = (0, TimeSpan.Zero, TimeSpan.Zero);
            foreach (var (number, history) in histories)
            {
                var clock = Stopwatch.StartNew();
                var verdict = checker.Check(history.Operations, TimeSpan.FromMinutes(1)).Verdict;
                total += clock.Elapsed;
                slowest = clock.Elapsed > slowest ? clock.Elapsed : slowest;
                wrong += verdict == (s_linearizable.Contains(number) ? Verdict.Linearizable : Verdict.NotLinearizable) ? 0 : 1;
            }
        }

        Row(
            $"{histories.Length} compare-and-swap register histories",
            $"{wrong} wrong, on average {total.TotalMilliseconds / histories.Length:0.00} ms, at most {slowest.TotalMilliseconds:0.0} ms"
        );
        return wrong == 0;
    }

    /// <summary>Many clients append to a few keys and read them, so that most orders of concurrent operations are wrong.</summary>
    private static bool Keys(int clients)
    {
        var random = new Prng(3);
        var values = new string[10];
        Array.Fill(values, "");
        var history = new Operation<KeyValueCall>[40 * clients];
        for (var i = 0; i < history.Length; i++)
        {
            var key = (int)random.Below((ulong)values.Length);
            var call = KeyValueCall.Get($"{key}", values[key]);
            if (random.Chance(0.5))
            {
                call = KeyValueCall.Append($"{key}", $"x {i} y");
                values[key] += call.Argument;
            }

            // Each client has one operation at a time.
            var (time, spread) = (8L * i, 4 * clients);
            history[i] = new(i % clients, time - (long)random.Below((ulong)spread), time + 1 + (long)random.Below((ulong)spread), call);
        }

        var checker = new Checker<string, KeyValueCall>(new KeyValueModel());
        checker.Check(history, TimeSpan.FromMinutes(1));
        var clock = Stopwatch.StartNew();
        var verdict = checker.Check(history, TimeSpan.FromMinutes(1)).Verdict;
        Row($"{history.Length} appends and reads of {values.Length} keys, {clients} clients", $"{clock.Elapsed.TotalMilliseconds:0.0} ms");
        return verdict == Verdict.Linearizable;
    }

    /// <summary>Checks overlapping operations of a correct queue, and the same with two exchanged results.</summary>
    private static bool Queue(int operations)
    {
        var history = DrawQueue(operations);
        var clock = Stopwatch.StartNew();
        var verdict = new QueueMonitor().Check(history);
        var took = clock.Elapsed;
        Exchange(history);
        var exchanged = new QueueMonitor().Check(history);
        Row($"queue history of {operations} operations, {Clients} clients", $"{took.TotalSeconds:0.00} s");
        return verdict == Verdict.Linearizable && exchanged == Verdict.NotLinearizable;
    }

    private static bool CertificateOf(int operations)
    {
        var replies = DrawRegister(operations);
        var clock = Stopwatch.StartNew();
        var holds = Certificate.Check(replies, new SequentialRegister()).Holds;
        var took = clock.Elapsed;
        var at = Array.FindLastIndex(replies, reply => reply.Operation.Call.Verb == RegisterVerb.Read);
        replies[at] = replies[at] with { Operation = replies[at].Operation with { Call = RegisterCall.Read(-1) } };
        var wrongHolds = Certificate.Check(replies, new SequentialRegister()).Holds;
        Row($"certificate of {operations} operations", $"{took.TotalSeconds:0.00} s");
        return holds && !wrongHolds;
    }

    private static Operation<QueueCall>[] DrawQueue(int operations)
    {
        var random = new Prng(1);
        var contents = new Queue<long>();
        var history = new Operation<QueueCall>[operations];
        for (var i = 0; i < operations; i++)
        {
            var isEnqueue = random.Chance(0.5);
            if (isEnqueue)
            {
                contents.Enqueue(i);
            }

            var call =
                isEnqueue ? QueueCall.Enqueue(i)
                : contents.TryDequeue(out var value) ? QueueCall.Dequeue(value)
                : QueueCall.DequeueEmpty();
            history[i] = At(ref random, i, call);
        }

        return history;
    }

    private static void Exchange(Operation<QueueCall>[] history)
    {
        var dequeues = Enumerable
            .Range(0, history.Length)
            .Where(i => history[i].Call is { Verb: QueueVerb.Dequeue, Value: not QueueCall.Empty })
            .ToArray();
        var (a, b) = (dequeues[0], dequeues[^1]);
        (history[a], history[b]) = (history[a] with { Call = history[b].Call }, history[b] with { Call = history[a].Call });
    }

    private static Certified<RegisterCall>[] DrawRegister(int operations)
    {
        var random = new Prng(2);
        var (value, index) = (RegisterCall.Nil, 1UL);
        var replies = new Certified<RegisterCall>[operations];
        for (var i = 0; i < operations; i++)
        {
            var isWrite = random.Chance(0.5);
            (value, index) = isWrite ? (i, index + 1) : (value, index);
            replies[i] = new(At(ref random, i, isWrite ? RegisterCall.Write(i) : RegisterCall.Read(value)), index);
        }

        // In the order of the replies, not of the log.
        Array.Sort(replies, (left, right) => left.Operation.Returned.CompareTo(right.Operation.Returned));
        return replies;
    }

    /// <summary>Creates an operation that took effect at i, with some time before and after.</summary>
    private static Operation<TCall> At<TCall>(ref Prng random, int i, TCall call) =>
        new(i % Clients, (8L * i) - (long)random.Below(4 * Clients), (8L * i) + 1 + (long)random.Below(4 * Clients), call);

    private static (int Number, History<RegisterCall> History) Load(string file)
    {
        using var text = File.OpenText(file);
        return (int.Parse(Path.GetFileNameWithoutExtension(file)["etcd_".Length..], CultureInfo.InvariantCulture), JepsenLog.Read(text));
    }

    private static void Row(string what, FormattableString measured) =>
        Console.WriteLine($"| {what} | {measured.ToString(CultureInfo.InvariantCulture)} |");
}
