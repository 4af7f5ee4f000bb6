using System.Collections.Immutable;
using Wetware.Core.Threading;
using Wetware.Fuzz.Processes;

namespace Wetware.Fuzz.Rollouts;

/// <summary>
/// The running instances (copies) of the application. Only one caller may start and stop them, but any thread can read the list.
/// </summary>
/// <param name="isEphemeral">Whether a copy's disk is lost when the copy stops.</param>
/// <param name="settings">Further configuration of all copies.</param>
internal sealed class Fleet(bool isEphemeral, string[] settings) : IDisposable
{
    private static readonly TimeSpan s_probeInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_progressDeadline = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-deploy-");
    private readonly List<Copy> _started = [];
    private volatile ImmutableList<Copy> _running = [];

    public bool IsEphemeral => isEphemeral;

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(15) };

    public ImmutableList<Copy> Running => _running;

    /// <summary>Starts a copy, with an empty disk and new ports unless <c>place</c> gives it those of a former copy.</summary>
    public Copy Start(Build build, Copy.Slot? place = null)
    {
        var number = _started.Count + 1;
        place ??= new(number, Path.Combine(_folder.FullName, $"{number}"), Ports.Take(), Ports.Take());
        var join = _running.Select(static (other, i) => $"Wetware:Join:{i}={other.Address}");
        var copy = new Copy(place, build, [.. settings, .. join, $"Wetware:LeaveOnStop={isEphemeral}"]);
        _started.Add(copy);
        _running = _running.Add(copy);
        return copy;
    }

    public async Task StopAsync(Copy copy, bool keepsDisk, CancellationToken stop)
    {
        _running = _running.Remove(copy);
        await copy.StopAsync(stop);
        if (!keepsDisk)
        {
            Directory.Delete(copy.Place.Folder, recursive: true);
        }
    }

    /// <summary>Probes the copies until it is canceled, or one has crashed.</summary>
    public async Task ProbeAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.WhenAll(_running.Select(copy => copy.ProbeAsync(Http, stop)));
            await Task.Delay(s_probeInterval, stop);
        }
    }

    /// <exception cref="ProcessFailure">It does not hold within the deadline of a rollout.</exception>
    public static async Task UntilAsync(Func<bool> holds, Func<string> failure, CancellationToken stop)
    {
        for (var retry = new Retry(s_probeInterval / 5) { Timeout = s_progressDeadline }; !holds(); )
        {
            if (!await retry.TryAgainAsync(stop))
            {
                throw new ProcessFailure($"{failure()} after {s_progressDeadline.TotalSeconds} s");
            }
        }
    }

    public Task UntilReadyAsync(CancellationToken stop) =>
        UntilAsync(
            () => _running.TrueForAll(static copy => copy.IsReady),
            () => $"{_running.Find(static copy => !copy.IsReady)} is not ready",
            stop
        );

    /// <summary>Writes the last output of each copy to a file that outlives the run, and returns its path.</summary>
    public string SaveLogs()
    {
        var path = _folder.FullName + ".log";
        File.WriteAllLines(path, _started.SelectMany(static copy => copy.Lines.Prepend($"== {copy}")));
        return path;
    }

    public void Dispose()
    {
        _started.ForEach(static copy => copy.Dispose());
        Http.Dispose();
        _folder.Delete(recursive: true);
    }
}
