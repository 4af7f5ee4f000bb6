using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A node of a drill on its own host, over all its starts. A supervisor restarts it after a failure.</summary>
internal sealed class DrillNode : ILoggerFactory, ILogger
{
    public const string Folder = "ww-data";

    private const double PollSeconds = 0.05;

    private readonly Marks _marks;

    public DrillNode(Drill drill, WetwareOptions options)
    {
        _marks = drill.Marks;
        Options = options;
        Host = drill.Cluster.StartHost($"node{drill.Cluster.Hosts.Count}", RunAsync);
    }

    public SimulatedHost Host { get; }

    /// <summary>The options for the node's next start.</summary>
    public WetwareOptions Options { get; set; }

    /// <summary>Runs once on its host, before its next start.</summary>
    public Action? BeforeStart { get; set; }

    /// <summary>
    /// If set, the node's later starts run it in a .NET generic host, which this action configures. The node must have run before.
    /// </summary>
    public Action<WetwareBuilder>? Application { get; set; }

    public string Address => Deployment.AddressOf(Host);

    public string Zone => Options.Meta.GetValueOrDefault("zone", "");

    public NodeId Id { get; private set; }

    public PeerId Peer { get; private set; }

    /// <summary>The exception of the last start that failed; null if none has.</summary>
    public WetwareException? Refusal { get; private set; }

    public List<(LogLevel Level, string Text)> Messages { get; } = [];

    /// <summary>The health conditions that the drill has read from this node.</summary>
    public HashSet<(ConditionKind Kind, string Remedy)> Seen { get; } = [];

    /// <summary>Its replicas; none while it is down.</summary>
    public IReadOnlyList<GroupStatus> Groups => [.. Host.Node?.Consensus.Loop.Groups.All.Select(static group => group.Status) ?? []];

    public bool Leads => Groups is [{ IsLeader: true }, ..];

    public bool Votes => Groups is [var first, ..] && first.Voters.Contains(Id);

    public int CountLogged(string text) => Messages.Count(one => one.Text.Contains(text, StringComparison.Ordinal));

    public Task<bool> IsReadyAsync() => Host.RunAsync(static node => Task.FromResult(node.IsReady));

    public async Task<IReadOnlyList<HealthCondition>> GetConditionsAsync()
    {
        var conditions = await Host.RunAsync(static node => Task.FromResult(node.Conditions));
        Seen.UnionWith(conditions.Select(static one => (one.Kind, one.Remedy)));
        return conditions;
    }

    /// <summary>Waits for a condition. It asks often, because some last only for a moment.</summary>
    public async Task ShowsAsync(ConditionKind kind, double seconds = 20)
    {
        for (var waited = 0.0; Host.Node is null || !await HasAsync(kind); waited += PollSeconds)
        {
            Violation.Unless(waited < seconds, $"{this} has not shown the condition {kind} within {seconds} s");
            await Task.Delay(TimeSpan.FromSeconds(PollSeconds));
        }
    }

    public async Task<bool> SaysAsync(ConditionKind kind, string text) =>
        (await GetConditionsAsync()).Any(one => one.Kind == kind && one.Message.Contains(text, StringComparison.Ordinal));

    public async Task<bool> HasAsync(ConditionKind kind) => (await GetConditionsAsync()).Any(one => one.Kind == kind);

    public Task<byte[]> BackUpAsync() => Host.RunAsync(static node => Deployment.BackUpAsync(node.Session));

    /// <summary>
    /// Makes this node store a snapshot of each of its groups. <c>BackUpAsync</c> is no substitute: with several groups, it takes the
    /// snapshots on their leaders.
    /// </summary>
    public Task SnapshotAsync() =>
        Host.RunAsync(async node =>
        {
            var backups = node.Consensus.Backups;
            var groups = Groups;
            foreach (var status in groups)
            {
                backups.Return(await backups.OpenAsync(status.Group), status.Group);
            }

            return groups;
        });

    public async Task RestartAsync(WetwareOptions? options = null)
    {
        await Host.StopAsync();
        Options = options ?? Options;
        Host.Start();
    }

    /// <summary>
    /// Copies its data folder during a restart. Returns an action that restores the copy, for use as <see cref="BeforeStart"/>.
    /// </summary>
    public async Task<Action> CopyFolderAsync()
    {
        (string Path, byte[] Bytes, DateTime Written)[] files = [];
        BeforeStart = () =>
            files = Array.ConvertAll(Directory.GetFiles(Folder, "*", SearchOption.AllDirectories), static path =>
                (path, File.ReadAllBytes(path), File.GetLastWriteTimeUtc(path))
            );
        await RestartAsync();
        await Expect.UntilAsync(3, IsReadyAsync);
        return () =>
        {
            foreach (var (path, bytes, written) in files)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                PrivateFile.Write(path, "");
                File.WriteAllBytes(path, bytes);
                File.SetLastWriteTimeUtc(path, written);
            }
        };
    }

    /// <summary>Removes the evidence of old copies from the data folder, as a <see cref="BeforeStart"/>.</summary>
    public static void DeleteStamp() => File.Delete(Path.Combine(Folder, "log", Wetware.Raft.Log.FileNames.Stamp));

    public void LoseDisk()
    {
        Host.Kill();
        Host.Wipe();
    }

    public override string ToString() => Host.Name;

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information || ((ILogger)Host.Logs).IsEnabled(logLevel);

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        _marks.Add(eventId.Name);
        Messages.Add((logLevel, formatter(state, exception)));
        ((ILogger)Host.Logs).Log(logLevel, eventId, state, exception, formatter);
    }

    void IDisposable.Dispose() => Host.Logs.Dispose();

    private async Task RunAsync(SimulatedHost host, CancellationToken stop)
    {
        BeforeStart?.Invoke();
        BeforeStart = null;
        if (Application is { } declare)
        {
            var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
            builder.Logging.AddProvider(host.Logs);
            declare(builder.AddWetware(_ => Options with { Listen = [Address] }));
            await NodePrograms.RunHostAsync(host, builder.Build(), stop);
            return;
        }

        try
        {
            host.Node = await WetwareNode.StartAsync(Options with { Listen = [Address] }, this, stop);
        }
        catch (WetwareException failure)
        {
            Refusal = failure;
            throw;
        }

        await using var node = host.Node;
        Id = node.Groups[0].Node;
        Peer = node.Peer;
        try
        {
            await node.Completion.WaitAsync(stop);
        }
        catch (RestartException)
        {
            // In an application, the node logs this event and restarts by itself. Here the host restarts it.
            _marks.Add("Restarting");
            throw;
        }
    }
}
