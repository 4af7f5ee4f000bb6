using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Raft.Tests.Driver;

/// <summary>Runs samples/Counter as three processes, and kills them while clients add to it.</summary>
public sealed class CounterSampleTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("counter");
    private readonly string[] _addresses = RealGroup.FreeAddresses(6);
    private readonly Process?[] _processes = new Process?[3];

    // Wine can keep the socket of a killed process open. So no connection is reused, and a call to a killed member may time out.
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero });
    private readonly HashSet<long> _answers = [];
    private long _unanswered;

    [Fact]
    [Medium]
    public Task The_count_survives_kills() => RunAsync(kills: 3);

    [Fact]
    [Long]
    public Task The_count_survives_fifty_kills() => RunAsync(kills: 50);

    public void Dispose()
    {
        for (var member = 0; member < 3; member++)
        {
            Kill(member);
        }

        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task RunAsync(int kills)
    {
        var random = new Prng(Property.Seed());
        for (var kill = 0; kill < kills; kill++)
        {
            await StartAllAsync();
            var calls = Enumerable.Range(0, 60).Select(call => AddAsync(call % 3)).ToArray();
            await Task.WhenAny(calls);
            var victim = random.Between(0, 2);
            Kill(victim);
            if (kill % 3 == 2)
            {
                Kill((victim + 1) % 3);
                Kill((victim + 2) % 3);
            }

            await Task.WhenAll(calls);
        }

        // Each answer is a different count, and a call without an answer has counted at most once.
        await StartAllAsync();
        Assert.InRange(_answers.Count, kills, int.MaxValue);
        for (var member = 0; member < 3; member++)
        {
            Assert.InRange(await ReadAsync(member), Math.Max(_answers.Count, _answers.Max()), _answers.Count + _unanswered);
        }
    }

    private async Task StartAllAsync()
    {
        var program = Path.Combine(Testing.Conformance.Root, "samples", "Counter", "bin", "Release", "net11.0", "counter.dll");
        for (var member = 0; member < 3; member++)
        {
            string[] arguments =
            [
                program,
                $"--urls=http://{_addresses[3 + member]}",
                $"--folder={Path.Combine(_folder.FullName, $"{member}")}",
                $"--address={_addresses[member]}",
                $"--members={string.Join(',', _addresses[..3])}",
                "--Logging:LogLevel:Default=None",
            ];
            var start = ChildProcess.Describe("dotnet", arguments, Pipes.Output);
            start.Environment["XDG_CONFIG_HOME"] = _folder.FullName;
            _processes[member] ??= ChildProcess.Start(start);
        }

        var answered = _answers.DefaultIfEmpty().Max();
        for (var member = 0; member < 3; member++)
        {
            Assert.InRange(await ReadAsync(member), answered, long.MaxValue);
        }
    }

    private Task<long> ReadAsync(int member) =>
        Eventually.SucceedsAsync<long, HttpRequestException>(
            async () => long.Parse(await _http.GetStringAsync(new Uri($"http://{_addresses[3 + member]}/")), CultureInfo.InvariantCulture),
            _ => !_processes[member]!.HasExited
        );

    private async Task AddAsync(int member)
    {
        try
        {
            using var response = await _http.PostAsync(new Uri($"http://{_addresses[3 + member]}/1"), content: null);
            var count = long.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(), CultureInfo.InvariantCulture);
            lock (_answers)
            {
                Assert.True(_answers.Add(count), $"two calls have got the count {count}");
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            Interlocked.Increment(ref _unanswered);
        }
        catch (TaskCanceledException) when (_processes[member] is null)
        {
            Interlocked.Increment(ref _unanswered);
        }
    }

    private void Kill(int member)
    {
        using var process = _processes[member];
        _processes[member] = null;
        process?.Kill();
        process?.WaitForExit();
    }
}
