using System.Globalization;
using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;

namespace Wetware.Cli.Tests.Contract;

/// <summary>The commands of ww. Their exit codes tell only some reasons apart.</summary>
internal sealed class WwEntry(string address, string ns) : Entry
{
    public override async Task<bool> PublishAsync(string queue, string text, string? dedupeKey = null) =>
        !(await RunAsync(["queue", "pub", queue, text, "--json", .. dedupeKey is null ? [] : (string[])["--key", dedupeKey]])).Contains(
            "\"duplicates\":1",
            StringComparison.Ordinal
        );

    public override Task<string> TakeAsync(string queue) => RunAsync("queue", "sub", queue, "--count", "1");

    public override IAsyncEnumerable<string> FollowAsync(string queue, ulong from) =>
        LinesAsync(["queue", "peek", queue, "--from", $"{from}", "--follow", "--json"])
            .Select(static line => (string)JsonNode.Parse(line)!["message"]!);

    public override Task PurgeAsync(string queue) => RunAsync("queue", "purge", queue, "--yes");

    public override Task SetAttemptsAsync(string queue, uint attempts) => RunAsync("queue", "update", queue, "--attempts", $"{attempts}");

    public override Task<string> DeadLettersAsync(string queue) => RunAsync("queue", "dead", "ls", queue, "--json");

    public override Task RetryDeadLettersAsync(string queue) => RunAsync("queue", "dead", "retry", queue);

    public override async Task PutAsync(string key, string value, ulong? revision = null) =>
        await LinesAsync(revision is null ? ["kv", "put", key] : ["kv", "cas", key, $"{revision}"], value).CountAsync();

    public override async Task<(string Value, ulong Revision)> GetAsync(string key)
    {
        var entry = JsonNode.Parse(await RunAsync("kv", "get", key, "--json"))!;
        return ((string)entry["value"]!, (ulong)entry["revision"]!);
    }

    public override IAsyncEnumerable<string> WatchAsync(string prefix) =>
        from line in LinesAsync(["kv", "watch", prefix, "--json"])
        let change = JsonNode.Parse(line)
        where (string?)change["change"] == "put"
        select (string)change["value"]!;

    public override async Task<ulong> PassLockAsync(string name, int waitSeconds)
    {
        string[] print = OperatingSystem.IsWindows()
            ? ["cmd", "/c", "echo", "%WETWARE_FENCING_TOKEN%"]
            : ["printenv", "WETWARE_FENCING_TOKEN"];
        return ulong.Parse(await RunAsync(["lock", name, "--wait", $"{waitSeconds}", "--", .. print]), CultureInfo.InvariantCulture);
    }

    protected override FailureReason Reported(FailureReason reason) =>
        reason is FailureReason.NotFound or FailureReason.Unavailable ? reason : FailureReason.Failed;

    private async Task<string> RunAsync(params string[] arguments) => string.Join('\n', await LinesAsync(arguments).ToArrayAsync());

    private async IAsyncEnumerable<string> LinesAsync(string[] arguments, string input = "")
    {
        var start = Ww.StartInfo(arguments);
        (start.Environment["WW_JOIN"], start.Environment["WW_NAMESPACE"], start.RedirectStandardInput) = (address, ns, true);
        using var process = Ww.Start(start);
        try
        {
            var error = process.StandardError.ReadToEndAsync();
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                yield return line;
            }

            await process.WaitForExitAsync();
            if (process.ExitCode != ExitCode.Success)
            {
                var reason = process.ExitCode switch
                {
                    ExitCode.Failure => FailureReason.Failed,
                    ExitCode.NotFound => FailureReason.NotFound,
                    ExitCode.NoQuorum => FailureReason.Unavailable,
                    _ => FailureReason.Invalid,
                };
                throw new WetwareException(reason, await error);
            }
        }
        finally
        {
            process.Kill();
        }
    }
}
