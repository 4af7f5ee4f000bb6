using System.Globalization;
using Wetware.Core;
using Wetware.Membership.Boot;

namespace Wetware.Samples.Scheduler;

/// <summary>The options of a scheduler.</summary>
internal sealed record SchedulerOptions
{
    /// <summary>The command line.</summary>
    public const string Usage =
        "usage: scheduler [--gateway | --dial PEER] [--discover MULTIADDR] [--data FOLDER]"
        + " [--listen MULTIADDR] [--join MULTIADDR]... [--urls URL] [--workers N]"
        + " [--secret-file FILE | --authority PEER] [--anonymous | --open] [--policy FILE]";

    /// <summary>The folder for the node's persistent data.</summary>
    public string DataFolder { get; init; } = "scheduler-data";

    /// <summary>The address on which the node listens for its peers.</summary>
    public string Listen { get; init; } = "/ip4/127.0.0.1/tcp/0";

    /// <summary>Nodes of the cluster to join. If there are none, the node founds a cluster.</summary>
    public IReadOnlyList<string> Join { get; init; } = [];

    /// <summary>
    /// The discovery address, at which a gateway (the node that workers join) answers and workers search for it; null for no discovery.
    /// </summary>
    public string? Discover { get; init; }

    /// <summary>The gateway to find and join; none by default.</summary>
    public PeerId Dial { get; init; }

    /// <summary>
    /// The peer id of a closed cluster's certificate authority; null for none. If it is set, each request needs the bearer token
    /// of an account with the right to make it.
    /// </summary>
    public string? Authority { get; init; }

    /// <summary>The file with the cluster's secret; null for WW_SECRET, WW_SECRET_FILE or, on loopback, the user's automatic secret.</summary>
    public string? SecretFile { get; init; }

    /// <summary>Whether everybody who reaches the node may join its cluster, and use REST.</summary>
    public bool IsOpen { get; init; }

    /// <summary>A policy for this node instead of the cluster's.</summary>
    public string? PolicyFile { get; init; }

    /// <summary>Where REST is served.</summary>
    public string Urls { get; init; } = "http://127.0.0.1:8080";

    /// <summary>The number of programs that this node runs at the same time; 0 for none.</summary>
    public int Workers { get; init; } = 1;

    /// <summary>The time after which the run of a silent worker passes to another one.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Reads a command line.</summary>
    /// <exception cref="FormatException">The command line is invalid. The message is one line.</exception>
    public static SchedulerOptions Parse(IReadOnlyList<string> arguments)
    {
        var options = DefaultsOfRole(arguments.Contains("--gateway"), arguments.Contains("--dial"));
        options = options with { IsOpen = arguments.Contains("--open") };
        var isAnonymous = options.IsOpen || arguments.Contains("--anonymous");
        arguments = [.. arguments.Where(static text => text is not ("--open" or "--anonymous"))];
        arguments = [.. arguments.Where((text, i) => text != "--gateway" && (text != "true" || i == 0 || arguments[i - 1] != "--gateway"))];
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var value = i + 1 < arguments.Count ? arguments[i + 1] : throw new FormatException($"{arguments[i]} needs a value; {Usage}");
            options = arguments[i] switch
            {
                "--data" => options with { DataFolder = value },
                "--listen" => options with { Listen = value },
                "--join" => options with { Join = [.. options.Join, value] },
                "--discover" => options with { Discover = value },
                "--dial" => options with
                {
                    Dial = PeerId.TryParse(value, out var peer)
                        ? peer
                        : throw new FormatException($"--dial must be the peer id that the gateway printed, not '{value}'"),
                },
                "--authority" => options with { Authority = value },
                "--secret-file" => options with { SecretFile = value },
                "--policy" => options with { PolicyFile = value },
                "--urls" => options with { Urls = Http(value) },
                "--workers" => options with { Workers = Count(value) },
                var other => throw new FormatException($"there is no {other}; {Usage}"),
            };
        }

        if (isAnonymous && options.Authority is not null)
        {
            throw new FormatException($"{(options.IsOpen ? "--open" : "--anonymous")} and --authority exclude each other");
        }

        return isAnonymous || options.Authority is not null || new Uri(options.Urls).IsLoopback
            ? options
            : throw new FormatException(
                $"every machine that can reach {options.Urls} could run programs; add --authority, or confirm with --anonymous"
            );
    }

    /// <summary>Several workers can start in the same working directory, so each gets a port and a data folder of its own.</summary>
    private static SchedulerOptions DefaultsOfRole(bool isGateway, bool isWorker) =>
        (isGateway, isWorker) switch
        {
            (true, true) => throw new FormatException("--gateway and --dial exclude each other"),
            (true, _) => new() { Discover = BootTarget.Default, Workers = 0 },
            (_, true) => new()
            {
                Discover = BootTarget.Default,
                Urls = "http://127.0.0.1:0",
                DataFolder = $"scheduler-worker-{Environment.ProcessId}",
            },
            _ => new(),
        };

    private static string Http(string value) =>
        Uri.TryCreate(value, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttp
            ? value
            : throw new FormatException($"--urls must be a URL such as http://127.0.0.1:8080, not '{value}'");

    private static int Count(string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count <= Limits.WorkersMax
            ? count
            : throw new FormatException($"--workers must be a number from 0 to {Limits.WorkersMax}, not '{value}'");
}
