using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Bench.Brokers;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Host;
using Wetware.Tooling;
using static System.FormattableString;

namespace Wetware.Bench.Service;

/// <summary>
/// <c>bench limit</c>: three copies drain a backlog into a mock provider, under a limit of 100 starts a second. Halfway, the copy that
/// leads is killed. The provider counts the calls that it gets.
/// </summary>
internal static class LimitBench
{
    private const int Rate = 100;
    private const int Copies = 3;

    /// <summary>From this many seconds on, a run is long enough to make up for an election, and its rate is judged.</summary>
    private const int JudgedSecondsMin = 60;

    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(5);

    public static Command Command()
    {
        var seconds = new CountOption("--seconds", JudgedSecondsMin, "How long the provider counts.", min: 2);
        var copy = new Option<string[]>("--copy") { Hidden = true, AllowMultipleArgumentsPerToken = true };
        var command = new Command("limit", "A rate limit of 100 a second at a mock provider, on three copies, one of which is killed.")
        {
            seconds,
            copy,
        };
        return command.WithReport(
            (parsed, stop) =>
                parsed.GetValue(copy) is [_, ..] settings ? RunCopyAsync(settings, stop) : RunAsync(parsed.GetValue(seconds), stop)
        );
    }

    private static async Task RunAsync(int seconds, CancellationToken stop)
    {
        var address = $"http://127.0.0.1:{Servers.FreePorts(1)[0]}/";
        var calls = new ConcurrentQueue<long>();
        using var provider = new HttpListener { Prefixes = { address } };
        provider.Start();
        var serving = ServeAsync(provider, calls);

        using var folder = new TemporaryFolder();
        using var copies = new Servers();
        var peers = Array.ConvertAll(Servers.FreePorts(Copies), static port => $"127.0.0.1:{port}");
        foreach (var peer in peers)
        {
            string[] joining = peer == peers[0] ? [] : [$"Wetware:Join:0={peers[0]}"];
            string[] settings = [$"Provider={address}", $"Wetware:DataFolder={folder.Take()}", $"Wetware:Listen:0={peer}", .. joining];
            copies.Add(new Child(["limit", "--copy", .. settings]));
        }

        await copies.ReadyAsync(() => FindLeaderAsync(copies, stop), stop);
        await AskAsync(copies.All[0], $"{Rate * (seconds + 30)}", stop);
        await Task.Delay(s_warmUp, stop);
        var started = Stopwatch.GetTimestamp();
        await Task.Delay(TimeSpan.FromSeconds(seconds / 2.0), stop);
        (await FindLeaderAsync(copies, stop)).Kill();
        await Task.Delay(TimeSpan.FromSeconds(seconds / 2.0), stop);
        var times = calls
            .Select(call => Stopwatch.GetElapsedTime(started, call).TotalSeconds)
            .Where(time => time >= 0 && time < seconds)
            .ToArray();
        provider.Stop();
        await serving;
        Report(times, seconds);
    }

    private static void Report(double[] times, int seconds)
    {
        var rate = (double)times.Length / seconds;
        var busiest = times.Select((first, i) => times.Skip(i).TakeWhile(time => time < first + 1).Count()).DefaultIfEmpty().Max();
        var gap = times.Zip(times.Skip(1).Append(seconds), static (time, next) => next - time).DefaultIfEmpty(seconds).Max();
        Console.WriteLine($"| {seconds} s at the provider, with SIGKILL of the leader | |");
        Console.WriteLine("| --- | --- |");
        Console.WriteLine(Invariant($"| calls a second, of {Rate} | {rate:0.0} |"));
        Console.WriteLine(Invariant($"| most calls in any second | {busiest} |"));
        Console.WriteLine(Invariant($"| longest time without a call | {gap:0.00} s |\n"));
        if (times.Length == 0 || (seconds >= JudgedSecondsMin && rate is < 0.95 * Rate or > Rate))
        {
            throw new InvalidDataException("the rate is not within 95 to 100 % of its limit");
        }
    }

    private static async Task ServeAsync(HttpListener provider, ConcurrentQueue<long> calls)
    {
        try
        {
            while (true)
            {
                var call = await provider.GetContextAsync();
                calls.Enqueue(Stopwatch.GetTimestamp());
                call.Response.Close();
            }
        }
        catch (Exception) when (!provider.IsListening)
        {
            // The run has ended.
        }
    }

    private static async Task<Child> FindLeaderAsync(Servers copies, CancellationToken stop)
    {
        var roles = await Task.WhenAll(copies.All.Select(copy => AskAsync(copy, "role", stop)));
        return roles.Contains("starting") || !roles.Contains("leader")
            ? throw new IOException("a copy is not ready")
            : copies.All[Array.IndexOf(roles, "leader")];
    }

    private static async Task<string> AskAsync(Child copy, string line, CancellationToken stop)
    {
        await copy.Input.WriteLineAsync(line);
        return await copy.LineAsync(stop);
    }

    /// <summary>Runs a copy until its input ends. It answers each line with its role, and publishes so many messages if that is a number.</summary>
    private static async Task RunCopyAsync(string[] settings, CancellationToken stop)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(settings);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new(builder.Configuration["Provider"]!),
        };
        builder.Services.AddSingleton(http);
        builder.AddWetware().AddQueue<Call>("calls", new() { RateMax = Rate }).AddHandler<Caller>(new() { Concurrency = 16 });
        using var host = builder.Build();
        await host.StartAsync(stop);
        var node = host.Services.GetRequiredService<WetwareNode>();
        while (await Task.Run(Console.ReadLine, stop) is { } line)
        {
            foreach (var numbers in Enumerable.Range(0, int.TryParse(line, out var count) ? count : 0).Chunk(1_000))
            {
                var queue = host.Services.GetRequiredService<IMessageQueue<Call>>();
                await queue.PublishBatchAsync([.. numbers.Select(static number => new Call(number))], cancellationToken: stop);
            }

            Console.WriteLine(
                node.Groups switch
                {
                    [{ IsReady: true, Voters.Length: Copies, IsLeader: true }] => "leader",
                    [{ IsReady: true, Voters.Length: Copies }] => "follower",
                    _ => "starting",
                }
            );
        }
    }

    private sealed record Call(int Number);

    private sealed class Caller(HttpClient provider) : IMessageHandler<Call>
    {
        public async ValueTask HandleAsync(QueueMessage<Call> message, CancellationToken cancellationToken) =>
            await provider.GetByteArrayAsync($"{message.Value.Number}", cancellationToken);
    }
}
