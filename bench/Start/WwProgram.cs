using System.Diagnostics;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Start;

/// <summary>The command <c>ww</c>, started like by a user.</summary>
internal sealed class WwProgram(string file)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>The executable that is measured by default.</summary>
    public static string Built => Path.Combine(WwCommand.Folder, OperatingSystem.IsWindows() ? "ww.exe" : "ww");

    public Child Start(params IEnumerable<string> arguments) => new(file, arguments);

    /// <summary>Runs a command several times.</summary>
    /// <returns>The duration of each run in milliseconds.</returns>
    public async Task<double[]> TimeAsync(int runs, CancellationToken cancellationToken, params string[] arguments)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        var times = new double[runs];
        for (var i = 0; i < runs; i++)
        {
            var started = Stopwatch.GetTimestamp();
            using var command = Start(arguments);
            var output = await command.Output.ReadToEndAsync(limit.Token);
            var code = await command.EndedAsync(limit.Token);
            times[i] = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
            if (code != 0 || output.Length == 0)
            {
                throw new InvalidOperationException($"ww {string.Join(' ', arguments)} ended with {code}");
            }
        }

        return times;
    }
}
