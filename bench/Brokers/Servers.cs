using Wetware.Fuzz.Processes;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Brokers;

/// <summary>The server processes of a system. Disposing this object kills them.</summary>
internal sealed class Servers : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly List<Child> _all = [];

    public IReadOnlyList<Child> All => _all;

    public TimeSpan Processor => _all.Aggregate(TimeSpan.Zero, (sum, server) => sum + server.Usage.Processor);

    public static bool IsInstalled(string program) => Find(program) is not null;

    /// <summary>The full path of a program on the PATH, or null.</summary>
    public static string? Find(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);

    /// <summary>The last word of the first line that a program prints for <c>--version</c>.</summary>
    public static async Task<string> VersionAsync(string program, CancellationToken cancellationToken)
    {
        using var child = new Child(program, ["--version"]);
        return (await child.LineAsync(cancellationToken)).Split(' ')[^1].TrimStart('v');
    }

    /// <summary>Reads a monitoring page of each server.</summary>
    public static async Task<string[]> ReadPagesAsync(IEnumerable<int> ports, string path, CancellationToken stop)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await Task.WhenAll(ports.Select(port => http.GetStringAsync($"http://127.0.0.1:{port}{path}", stop)));
    }

    /// <inheritdoc cref="Ports"/>
    public static int[] FreePorts(int count) => [.. Enumerable.Range(0, count).Select(static _ => Ports.Take())];

    public Child Start(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        Add(new Child(program, arguments, environment));

    public Child Add(Child server)
    {
        _all.Add(server);
        return server;
    }

    /// <summary>Puts a new process in the place of one that has ended.</summary>
    public Child Replace(int index, Child server)
    {
        _all[index].Dispose();
        return _all[index] = server;
    }

    /// <summary>Runs a round, and adds what it has cost the servers and this process.</summary>
    public async Task<Round> MeasureAsync(Func<Task<Round>> run)
    {
        var meter = new CostMeter(_all, []);
        return meter.Charge(await run(), []);
    }

    /// <summary>
    /// Waits until the servers use less than a quarter of a core, so that their background work does not slow the next system.
    /// </summary>
    public async Task SettleAsync(TimeSpan timeMax, CancellationToken stop)
    {
        var step = TimeSpan.FromMilliseconds(250);
        for (var waited = step; waited <= timeMax; waited += step)
        {
            var before = Processor;
            await Task.Delay(step, stop);
            if (Processor - before < step / 4)
            {
                return;
            }
        }
    }

    /// <summary>Repeats an attempt until the servers answer it. If they do not within two minutes, it kills them.</summary>
    /// <exception cref="InvalidOperationException">
    /// They have not answered. The message has the last errors of those that have exited.
    /// </exception>
    public async Task<T> ReadyAsync<T>(Func<Task<T>> attempt, CancellationToken cancellationToken)
    {
        try
        {
            return await UntilAsync(attempt, cancellationToken);
        }
        catch (Exception failure)
        {
            var exits = string.Concat(_all.Select(static server => server.ExitReport));
            Dispose();
            throw new InvalidOperationException($"the servers have not started: {failure.Message}{exits}", failure);
        }
    }

    /// <summary>Repeats an attempt until it succeeds, because servers take a while to find each other.</summary>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> attempt, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        while (true)
        {
            try
            {
                return await attempt().WaitAsync(s_patience, cancellationToken);
            }
            catch (Exception) when (!limit.IsCancellationRequested)
            {
                await Task.Delay(200, cancellationToken);
            }
        }
    }

    public void Dispose()
    {
        _all.ForEach(static server => server.Dispose());
        _all.Clear();
    }
}
