using System.CommandLine;
using System.Diagnostics;
using System.Net;
using Wetware.Protocol.Wire;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// A node of an older build and one of this build each fail one call of the other's <c>Consensus.step</c> and <c>Gossip.deliver</c>. Both
/// streams must go on over the same connection, and no other call may fail with them.
/// </summary>
internal sealed class ResumedStreams(RealHost[] hosts, StreamSpoiler[] proxies, CancellationToken end)
{
    /// <summary>The number of calls that must succeed after the failed one. It is more than were on their way when it failed.</summary>
    private const int StreamedMin = 10;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);
    private static readonly string[] s_names = ["the older build", "this build"];

    public static Command Command()
    {
        var old = new Option<FileInfo>("--old") { Description = "The ww of the older build.", Required = true }.AcceptExistingOnly();
        var command = new Command("resume", "Nodes of an older build and of this one resume their streams after a failed call.") { old };
        command.SetAction((parsed, stop) => RunAsync(WwCommand.ProgramAt(parsed.GetValue(old)!.FullName), stop));
        return command;
    }

    private static async Task<int> RunAsync(string[] old, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("ww-fuzz-");
        StreamSpoiler[] proxies = [new(), new()];
        RealHost[] hosts =
        [
            .. proxies.Select((proxy, n) => new RealHost(n, folder.FullName, null, ["--insecure", "--advertise", proxy.Address], false)),
        ];
        hosts[0].Program = old;
        try
        {
            await new ResumedStreams(hosts, proxies, stop).RunAsync();
            return 0;
        }
        catch (ProcessFailure failure)
        {
            Console.WriteLine($"FAILED: {failure.Message}\n{hosts[0].LastWords()}\n{hosts[1].LastWords()}");
            return 1;
        }
        finally
        {
            Array.ForEach(hosts, static host => host.Dispose());
            Array.ForEach(proxies, static proxy => proxy.Dispose());
            folder.Delete(recursive: true);
        }
    }

    private async Task RunAsync()
    {
        foreach (var (host, proxy) in hosts.Zip(proxies))
        {
            _ = proxy.ServeAsync(IPEndPoint.Parse("127.0.0.1:" + host.Address.Split('/')[^1]));
            host.Start(host.Number == 0 ? [] : [proxies[0].Address]);
            await UntilAsync($"{s_names[host.Number]} takes no write", async () => await WriteAsync(host) is null);
        }

        await SpoilAsync("Consensus.step", Consensus.TypeId, hasPlainCalls: true);
        await SpoilAsync("Gossip.deliver", Gossip.TypeId, hasPlainCalls: false);
        if (await WriteAsync(hosts[1]) is { } refusal)
        {
            throw new ProcessFailure($"a write afterwards has failed: {refusal}");
        }
    }

    private static Task<string?> WriteAsync(RealHost host) => WwCommand.RunAsync([host.Address], "kv", "put", "key", "value", "--insecure");

    private async Task SpoilAsync(string method, ulong interfaceId, bool hasPlainCalls)
    {
        Array.ForEach(proxies, proxy => proxy.Spoil(interfaceId));
        foreach (var receiver in hosts)
        {
            var what = $"{method} from {s_names[1 - receiver.Number]} to {s_names[receiver.Number]}";
            await UntilAsync($"{what} has not gone on", async () =>
            {
                // The leader, which is the older build, makes plain calls to the object that gets its stream. The follower sends its
                // stream back over the leader's connection, and makes no plain call there.
                var needsPlainCall = hasPlainCalls && receiver.Number == 1;
                await WwCommand.RunAsync([hosts[0].Address], "status", "--insecure");
                var outcomes = OutcomesAt(receiver);
                if (Array.Find(outcomes, static outcome => outcome.Failed > 1) is { } spread)
                {
                    throw new ProcessFailure($"{what}: {spread.Failed - 1} later calls have failed with the spoiled one");
                }

                return outcomes.Any(static outcome => outcome is { Failed: 1, Streamed: >= StreamedMin })
                    && (!needsPlainCall || outcomes.Any(static outcome => outcome is { Failed: 1, Plain: > 0 }));
            });
            Console.WriteLine(
                $"{what}: {string.Join("; ", OutcomesAt(receiver).Select(static one => $"{one.Failed} failed, then {one.Streamed} streaming and {one.Plain} plain calls succeeded"))}"
            );
        }
    }

    private StreamSpoiler.Outcome[] OutcomesAt(RealHost receiver) =>
        [
            .. proxies[receiver.Number].Outcomes.Where(static outcome => outcome.IsInward),
            .. proxies[1 - receiver.Number].Outcomes.Where(static outcome => !outcome.IsInward),
        ];

    private async Task UntilAsync(string otherwise, Func<Task<bool>> holds)
    {
        for (var clock = Stopwatch.StartNew(); !await holds(); await Task.Delay(s_interval, end))
        {
            Array.ForEach(Array.FindAll(hosts, static host => host.IsUp), static host => host.RequireAlive());
            if (clock.Elapsed > s_patience)
            {
                throw new ProcessFailure(
                    $"after {s_patience.TotalSeconds} s, {otherwise}: {string.Join("; ", hosts.SelectMany(OutcomesAt))}"
                );
            }
        }
    }
}
