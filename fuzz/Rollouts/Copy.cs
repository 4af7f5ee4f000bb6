using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Rollouts;

/// <summary>A running <see cref="WebApp"/>, as an orchestrator sees it: a process and its readiness probe.</summary>
internal sealed class Copy : IDisposable
{
    private const int LinesKept = 400;

    /// <summary>How long a stop may take: the .NET host's shutdown timeout, plus a grace period.</summary>
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromSeconds(50);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _lines = new();
    private volatile bool _isStopping;
    private volatile bool _isReady;
    private volatile string? _crash;
    private string _lastProbe = "";

    public Copy(Slot place, Build build, IEnumerable<string> settings)
    {
        Place = place;
        Build = build;
        var start = ChildProcess.Describe(
            "dotnet",
            [
                typeof(Copy).Assembly.Location,
                "operator",
                "deploy",
                "copy",
                $"urls={Url}",
                $"Wetware:DataFolder={place.Folder}",
                $"Wetware:Listen:0={Address}",
                $"Build:Version={build.Version}",
                $"Build:Holds={build.Holds}",
                $"Build:Bug={build.Bug}",
                .. settings,
            ],
            Pipes.All
        );
        // A copy does not live long enough to benefit from profile-guided optimization.
        start.Environment["DOTNET_TieredPGO"] = "0";
        WwCommand.RemoveOptions(start);
        _process = ChildProcess.Start(start);
        _process.OutputDataReceived += (_, line) => Note(line.Data);
        _process.ErrorDataReceived += (_, line) => Note(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public Slot Place { get; }

    public Build Build { get; }

    public Uri Url => new($"http://127.0.0.1:{Place.WebPort}");

    public string Address => $"/ip4/127.0.0.1/tcp/{Place.NodePort}";

    /// <summary>Whether it has passed its last probe, and so gets traffic.</summary>
    public bool IsReady => _isReady && !_isStopping;

    public bool WasReady { get; private set; }

    /// <summary>
    /// Whether it has logged a fault of its state machine. The test uses this only to tell a broken copy from a slow one. Whether a rollout
    /// goes on depends on readiness alone.
    /// </summary>
    public bool HasLoggedFault { get; private set; }

    public IEnumerable<string> Lines => _lines;

    /// <exception cref="ProcessFailure">It has crashed.</exception>
    public async Task ProbeAsync(HttpClient http, CancellationToken stop)
    {
        if (_crash is not null || (_process.HasExited && !_isStopping))
        {
            throw new ProcessFailure($"{this} has crashed: {_crash ?? $"exit code {_process.ExitCode}"}");
        }

        try
        {
            using var answer = await http.GetAsync(new Uri(Url, "/ready"), stop);
            _isReady = answer.IsSuccessStatusCode;
            WasReady |= _isReady;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            _isReady = false;
        }
    }

    /// <exception cref="ProcessFailure">It does not end cleanly.</exception>
    public async Task StopAsync(CancellationToken stop)
    {
        _isStopping = true;
        Shell.Signal("TERM", _process.Id);
        await _process.WaitForExitAsync(stop).WaitAsync(s_stopTimeout, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        if (!_process.HasExited || _process.ExitCode != 0 || _crash is not null)
        {
            throw new ProcessFailure(
                $"{this} {(_process.HasExited ? $"has ended with code {_process.ExitCode}" : "does not stop")} {_crash}"
            );
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    public override string ToString() => $"copy {Place.Number} ({Build})";

    private void Note(string? line)
    {
        if (line is null || IsRepeatedProbe(line))
        {
            return;
        }

        _crash ??=
            line.Contains("invariant broken", StringComparison.Ordinal) || line.Contains(" crit: ", StringComparison.Ordinal) ? line : null;
        HasLoggedFault |= Has($"machine '{Seats.Name}'") && (Has(" fail: Wetware") || Has("this node only"));
        _lines.Enqueue(line);
        _ = _lines.Count > LinesKept && _lines.TryDequeue(out _);

        bool Has(string part) => line.Contains(part, StringComparison.Ordinal);
    }

    private bool IsRepeatedProbe(string line) =>
        line.IndexOf(" with message ", StringComparison.Ordinal) is > 0 and var at
        && Interlocked.Exchange(ref _lastProbe, line[at..]) == line[at..];

    /// <summary>The disk and the ports, which a copy with a stable disk keeps over its restarts.</summary>
    internal sealed record Slot(int Number, string Folder, int NodePort, int WebPort);
}
