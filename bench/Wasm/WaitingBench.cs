using System.Diagnostics;
using Wetware.Bench.Start;
using Wetware.Client;

namespace Wetware.Bench.Wasm;

/// <summary>Starts 10,000 processes that wait for their sockets on a real node, and measures what each costs the node.</summary>
internal static class WaitingBench
{
    // A program that waits in poll_oneoff for its socket of module "ww", to which nothing is written. It uses one page of its memory.
    public static readonly byte[] Wait = Convert.FromBase64String(
        "AGFzbQEAAAABEANgAAF/YAR/f39/AX9gAAACNgICd3cKc29ja19jbG9zZQAAFndhc2lfc25hcHNob3RfcHJldmlldzELcG9sbF9vbmVvZmYAAQMCAQIFA"
            + "wEAAQcTAgZtZW1vcnkCAAZfc3RhcnQAAgoRAQ8AQQBBwABBAUGAARABGgsLEAEAQQgLCgEAAAAAAAAA6AM="
    );

    public static int Run(bool smoke) =>
        (smoke ? ["wasmtime"] : new[] { "wasmtime", "managed" }).Sum(engine =>
            RunAsync(engine, smoke ? 20 : 10_000).GetAwaiter().GetResult()
        );

    private static async Task<int> RunAsync(string engine, int count)
    {
        const int WarmUp = 10;
        using var folder = new TemporaryFolder();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        string[] options = ["--engine", engine, "--processes-count-max", "14000", "--processes-session-count-max", "14000"];
        using var node = new WwProgram(WwProgram.Built).Start([.. WwNode.Arguments(folder.Take(), null), .. options]);
        var address = WwNode.AddressIn(await node.LineAsync(limit.Token));
        await using var client = await WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, limit.Token);
        var processes = client.Session.Processes;
        var before = await StartAsync(WarmUp);
        var time = Stopwatch.StartNew();
        var after = await StartAsync(count);
        var running = (await processes.ListAsync(limit.Token)).Count - WarmUp;
        Console.WriteLine(
            $"{engine}: {running} waiting processes after {time.Elapsed.TotalSeconds:0} s, {after.Mappings} mappings; each has "
                + $"{((after.Bytes - before.Bytes) / count / 1024.0) - 4:0.0} KB beyond the 4 KB of its memory"
        );
        return running == count ? 0 : 1;

        async Task<(long Bytes, int Mappings)> StartAsync(int more)
        {
            for (var i = 0; i < more; i++)
            {
                (await processes.StartAsync(Wait, new ProcessRequest("wait"), limit.Token)).Dispose();
            }

            await Task.Delay(500, limit.Token);
            return (node.Usage.ResidentBytes, OperatingSystem.IsLinux() ? File.ReadLines($"/proc/{node.Id}/maps").Count() : 0);
        }
    }
}
