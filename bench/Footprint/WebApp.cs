using System.Diagnostics;

namespace Wetware.Bench.Footprint;

/// <summary>A running copy of the application in the folder App.</summary>
internal sealed class WebApp : IDisposable
{
    private readonly Child _process;

    private WebApp(Child process, string line, TimeSpan start)
    {
        var words = line.Split(' ');
        (_process, Url, Address, Start) = (process, new Uri(words[0]), words[1], start);
    }

    /// <summary>The path of the application's assembly, as built in this checkout.</summary>
    public static string Built =>
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../Footprint/App/bin/Release/net11.0/footprint-app.dll"));

    public Uri Url { get; }

    /// <summary>The address of its node; empty without one.</summary>
    public string Address { get; }

    /// <summary>The time from the start of the process until it serves requests, and has published a message if it has a node.</summary>
    public TimeSpan Start { get; }

    public (TimeSpan Processor, long ResidentBytes) Usage => _process.Usage;

    /// <summary>Starts a copy, and waits until it is ready.</summary>
    /// <param name="program">The assembly of the application.</param>
    /// <param name="options">The options of its node, such as <c>DataFolder=a</c>; empty to start the application without a node.</param>
    /// <param name="stop">Ends the wait.</param>
    public static async Task<WebApp> StartAsync(string program, string[] options, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        var process = new Child(
            "dotnet",
            [
                program,
                "--urls=http://127.0.0.1:0",
                "--contentRoot=" + Path.GetDirectoryName(Path.GetFullPath(program)),
                .. options.Select(static one => "--Wetware:" + one),
            ]
        );
        try
        {
            return new WebApp(process, await process.LineAsync(stop), Stopwatch.GetElapsedTime(started));
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    public void Dispose() => _process.Dispose();
}
