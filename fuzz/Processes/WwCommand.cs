using System.Diagnostics;
using Wetware.Tooling.Processes;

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
                : Path.Combine(AppContext.BaseDirectory, "../../../../Cli/bin/Release/net11.0")
        );

    public static string[] Program { get; } = ["dotnet", Path.Combine(Folder, "ww.dll")];

    /// <summary>The command that runs another build, given as its ww or ww.dll.</summary>
    public static string[] ProgramAt(string path) => path.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", path] : [path];

    /// <summary>Removes the options in the environment, which would apply to all commands and nodes.</summary>
    public static void RemoveOptions(ProcessStartInfo start) => ChildProcess.RemoveVariables(start, "WW_");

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
        var start = ChildProcess.Describe(Program[0], all);
        RemoveOptions(start);
        using var limit = new CancellationTokenSource(s_timeout + s_grace);
        var ended = await ChildProcess.RunAsync(start, limit.Token).ConfigureAwait(false);
        if (ended.IsKilled)
        {
            throw new ProcessFailure($"ww {string.Join(' ', arguments)} still runs after {(s_timeout + s_grace).TotalSeconds} s");
        }

        return ended.Code == 0 ? null : ended.Error.Trim();
    }
}
