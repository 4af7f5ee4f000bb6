using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Brokers;

/// <summary>The server processes of another system. They are killed at the end.</summary>
internal sealed class Servers : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly List<Child> _all = [];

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

    /// <inheritdoc cref="Ports"/>
    public static int[] FreePorts(int count) => [.. Enumerable.Range(0, count).Select(static _ => Ports.Take())];

    public void Start(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        _all.Add(new Child(program, arguments, environment));

    /// <summary>Repeats an attempt until the servers answer it. If they never do, it kills them.</summary>
    /// <exception cref="InvalidOperationException">They have not answered. The message has the last errors of those that have exited.</exception>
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
            throw new InvalidOperationException($"the servers of a rival have not started: {failure.Message}{exits}", failure);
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
                return await attempt();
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
