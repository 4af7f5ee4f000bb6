using System.Diagnostics;

namespace Wetware.Fuzz.Processes;

/// <summary>Runs the <c>ww</c> command-line tool, as an operator would.</summary>
internal static class WwCommand
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(15);

    /// <summary>The additional time after a command's own timeout, for its start and its end on a busy computer.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);

    /// <summary>The folder of ww: the one that <c>WETWARE_BIN</c> names, or else the build output of Cli.</summary>
    public static string Folder { get; } =
        Path.GetFullPath(
            Environment.GetEnvironmentVariable("WETWARE_BIN") is { Length: > 0 } named
                ? named
                : Path.Combine(AppContext.BaseDirectory, "../../../../Cli/bin/Release/net10.0")
        );

    public static string[] Program { get; } = ["dotnet", Path.Combine(Folder, "ww.dll")];

    /// <summary>Removes the options in the environment, which would apply to all commands and nodes.</summary>
    public static void RemoveOptions(ProcessStartInfo start)
    {
        foreach (var name in start.Environment.Keys.Where(static name => name.StartsWith("WW_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }
    }

    /// <summary>Runs a command for a cluster with the given addresses.</summary>
    /// <returns>Null; or why it was refused.</returns>
    /// <exception cref="ProcessFailure">The command runs longer than its timeout.</exception>
    public static async Task<string?> RunAsync(IEnumerable<string> addresses, params string[] arguments)
    {
        string[] all =
        [
            .. Program[1..],
            .. arguments,
            "--timeout",
            $"{s_timeout.TotalSeconds}",
            .. addresses.SelectMany(static address => new[] { "--join", address }),
        ];
        var start = new ProcessStartInfo(Program[0], all)
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        RemoveOptions(start);
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(s_timeout + s_grace);
        var (output, error) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
        try
        {
            await Task.WhenAll(output, error).ConfigureAwait(false);
            await process.WaitForExitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            throw new ProcessFailure($"ww {string.Join(' ', arguments)} still runs after {(s_timeout + s_grace).TotalSeconds} s");
        }

        return process.ExitCode == 0 ? null : (await error.ConfigureAwait(false)).Trim();
    }
}
