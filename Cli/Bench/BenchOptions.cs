using System.CommandLine;
using System.CommandLine.Parsing;
using System.Security.Cryptography;
using Wetware.Cli.Parsing;
using Wetware.Core.Text;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Bench;

/// <summary>The options that describe the load of <c>ww bench</c>.</summary>
internal sealed class BenchOptions
{
    private readonly Argument<string> _load = new("load")
    {
        Description = "'publish' waits until a message is stored, 'end-to-end' until a handler has it, and 'keys' puts and gets values.",
        DefaultValueFactory = static _ => BenchPlan.LoadNames[0],
    };

    private readonly Option<int> _bytes = new("--bytes")
    {
        Description = "The size of a message or value, such as 4KiB.",
        HelpName = "size",
        DefaultValueFactory = static _ => 256,
        CustomParser = static result =>
            Within("--bytes", result, 0, SizeText.Parse<long>, BenchLimits.BytesMin, QueueLimits.PayloadBytesMax),
    };

    private readonly Option<int> _inFlight = new("--in-flight")
    {
        Description = "This many callers each wait for an answer before they send again. That finds the peak rate.",
        HelpName = "number",
        DefaultValueFactory = static _ => 64,
        CustomParser = static result => Within("--in-flight", result, 0, NumberText.Whole<long>, 1, OpenLoop.InFlightMax),
    };

    private readonly Option<int[]> _rates = new("--rate")
    {
        Description =
            "Send this many each second, whether or not earlier ones are answered. That finds the latency. Repeat for several rates.",
        HelpName = "number",
        CustomParser = static result =>
            [.. result.Tokens.Select((_, i) => Within("--rate", result, i, NumberText.Whole<long>, 1, BenchLimits.RateMax))],
    };

    private readonly Option<int?> _reads = new("--reads")
    {
        Description = "For keys: how many of 100 operations are gets. [default: 0]",
        HelpName = "percent",
        CustomParser = static result => Within("--reads", result, 0, NumberText.Whole<long>, 0, 100),
    };

    private readonly Option<double?> _duration = Durations.Seconds("--duration", "How long to measure, at each rate. [default: 20s]");
    private readonly Option<double?> _warmUp = Durations.Seconds("--warm-up", "How long to run the load before that. [default: 10s]");
    private readonly Option<ulong> _group = SharedOptions.PlacementGroup("The placement group to load.");
    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "How the names of its queue and keys start. Choose one for which the policy gives you rights.",
        HelpName = "text",
        DefaultValueFactory = static _ => "bench/",
    };

    public BenchOptions(Command command)
    {
        command.Add(_load);
        Array.ForEach<Option>([_bytes, _inFlight, _rates, _duration, _warmUp, _reads, _group, _prefix], command.Add);
        Conflicts.Refuse(command, _inFlight, _rates);
    }

    /// <exception cref="UsageException">The options do not fit together.</exception>
    public BenchPlan Read(ParseResult parsed)
    {
        var (duration, warmUp) = (parsed.GetValue(_duration) ?? 20, parsed.GetValue(_warmUp) ?? 10);
        Require(duration >= 0.1 && duration <= BenchLimits.DurationMax.TotalSeconds, "--duration must be between 100ms and 24h.");
        Require(warmUp <= BenchLimits.DurationMax.TotalSeconds, "--warm-up must be at most 24h.");
        var name = parsed.GetValue(_load);
        var load = BenchPlan.LoadNames.ToList().FindIndex(known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
        Require(load >= 0, $"the load must be publish, end-to-end or keys, not '{name}'.");
        var plan = new BenchPlan(
            (LoadKind)load,
            parsed.GetValue(_bytes),
            parsed.GetValue(_inFlight),
            [.. (parsed.GetValue(_rates) ?? []).Distinct().Order()],
            TimeSpan.FromSeconds(duration),
            TimeSpan.FromSeconds(warmUp),
            parsed.GetValue(_reads) ?? 0,
            parsed.GetValue(_prefix) + RandomNumberGenerator.GetHexString(12, lowercase: true),
            new(parsed.GetValue(_group))
        );
        Require(plan.Load == LoadKind.Keys || parsed.GetValue(_reads) is null, "--reads is only for the load 'keys'.");
        Require(
            plan.Load != LoadKind.Keys || plan.Bytes <= QueueLimits.ValueBytesMax,
            $"--bytes must be at most {Figure.Size(QueueLimits.ValueBytesMax)} for keys."
        );
        Require(
            (long)plan.InFlight * plan.Bytes <= BenchLimits.InFlightBytesMax,
            $"--in-flight times --bytes must be at most {Figure.Size(BenchLimits.InFlightBytesMax)}."
        );
        return plan;
    }

    private static void Require(bool isMet, string error)
    {
        if (!isMet)
        {
            throw new UsageException(error);
        }
    }

    private static int Within(string name, ArgumentResult result, int token, Func<string, long> parse, int min, int max)
    {
        var text = result.Tokens[token].Value;
        var value = SharedOptions.Read(name, result, _ => parse(text));
        if (value < min || value > max)
        {
            result.AddError($"{name} must be between {min} and {max}, not '{text}'.");
        }

        return (int)Math.Clamp(value ?? min, min, max);
    }
}
