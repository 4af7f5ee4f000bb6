using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>The simulated operating system, as ordinary code sees it. All times are virtual.</summary>
[Medium]
public class SimulatedHostTests
{
    [Fact]
    public async Task A_seed_decides_threads_clocks_and_entropy_whatever_ran_before_it()
    {
        var runs = await RunAsync(UseEverythingAsync, Once with { Runs = 3 });
        Assert.Distinct(runs.Select(static run => run.Schedule));
        Assert.Equal([runs[2]], await RunAsync(UseEverythingAsync, Once with { Seed = 3 }));
    }

    [Fact]
    public Task Disks_links_and_processes_fail_as_real_ones_do() =>
        RunAsync(
            static cluster => Task.WhenAll(LosePowerAsync(cluster), PauseAndKillAsync(cluster), CutAsync(cluster), FillAsync(cluster)),
            Once with
            {
                Runs = 10,
            }
        );

    private static async Task UseEverythingAsync(SimulatedCluster cluster)
    {
        var gate = new Lock();
        var seen = new List<object>();
        using var turn = new AutoResetEvent(true);
        await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(number =>
                    Task.Run(() =>
                    {
                        lock (gate)
                        {
                            Thread.Sleep(Random.Shared.Next(5));
                        }

                        lock (seen)
                        {
                            Thread.Sleep(1);
                        }

                        turn.WaitOne();
                        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
                        seen.AddRange(
                            number,
                            Guid.NewGuid(),
                            DateTime.UtcNow.Ticks,
                            Convert.ToHexString(key.SignHash(new byte[32])),
                            new object().GetHashCode(),
                            HashCode.Combine(number)
                        );
                        Thread.Sleep(1);
                        turn.Set();
                    })
                )
        );

        // The values decide the time of the last step, and so the hash of the schedule.
        await Task.Delay(string.Join(' ', seen).GetHashCode(StringComparison.Ordinal) & 0x7FFFF);
    }

    private static async Task LosePowerAsync(SimulatedCluster cluster)
    {
        var found = new List<int>();
        var host = cluster.StartHost("disk", async (_, stop) =>
        {
            // The file exists on each new disk, so its name is durable.
            using var file = File.OpenHandle("hostname", FileMode.Open, FileAccess.ReadWrite);
            var bytes = new byte[1 << 16];
            RandomAccess.Read(file, bytes, 0);
            found.Add(bytes.AsSpan().Count((byte)1));
            Array.Fill(bytes, (byte)1);
            if (found.Count == 1)
            {
                RandomAccess.Write(file, bytes.AsSpan(0, 3 << 14), 0);
                RandomAccess.FlushToDisk(file);
                RandomAccess.Write(file, bytes, 0);
            }

            await Task.Delay(Timeout.Infinite, stop);
        });
        foreach (var crash in (Action[])[host.Kill, host.PowerOff, host.Kill])
        {
            await Task.Delay(1_000);
            crash();
            host.Start();
        }

        Assert.Equal([0, 1 << 16], found[..2]);
        Assert.InRange(found[2], 3 << 14, (1 << 16) - 1);
    }

    private static Task PauseAndKillAsync(SimulatedCluster cluster)
    {
        Func<Func<ValueTask>, Action, Task>[] kinds = [WithStateMachineAsync, WithRuntimeAsync];
        string[] waits = ["task", "queued task", "nested", "channel"];
        Assert.Equal([false, true], kinds.Select(static kind => kind.Method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async)));
        return Task.WhenAll(kinds.SelectMany(kind => waits.Select(wait => PauseAndKillAsync(cluster, kind, wait))));
    }

    /// <summary>Another host completes what the method awaits.</summary>
    private static async Task PauseAndKillAsync(SimulatedCluster cluster, Func<Func<ValueTask>, Action, Task> repeat, string wait)
    {
        var steps = 0;
        var signal = new TaskCompletionSource();
        var channel = Channel.CreateUnbounded<int>(new() { AllowSynchronousContinuations = true });
        var host = cluster.StartHost($"{repeat.Method.Name}-{wait.Replace(' ', '-')}".ToLowerInvariant(), (_, _) =>
            repeat(Wait, () => steps += DateTime.UtcNow.Year == 2031 ? 1 : 100)
        );
        await Task.Delay(1_000);
        host.StepClock(TimeSpan.FromDays(400));
        host.Pause();
        Signal();
        await Task.Delay(1_000);
        Assert.Equal((wait, 0), (wait, steps));
        host.Resume();
        await Task.Delay(1_000);
        host.Kill();
        Signal();
        await Task.Delay(1_000);
        Assert.Equal((wait, 1, 2030), (wait, steps, DateTime.UtcNow.Year));

        ValueTask Wait()
        {
            signal = new(wait == "queued task" ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None);
            return wait switch
            {
                "channel" => ReadAsync(channel),
                "nested" => NestAsync(signal.Task),
                _ => new(signal.Task),
            };
        }

        void Signal()
        {
            if (wait == "channel")
            {
                Assert.True(channel.Writer.TryWrite(0));
            }
            else
            {
                signal.SetResult();
            }
        }
    }

    [RuntimeAsyncMethodGeneration(false)]
    private static async Task WithStateMachineAsync(Func<ValueTask> wait, Action step)
    {
        while (true)
        {
            await wait();
            step();
        }
    }

    [RuntimeAsyncMethodGeneration(true)]
    private static async Task WithRuntimeAsync(Func<ValueTask> wait, Action step)
    {
        while (true)
        {
            await wait();
            step();
        }
    }

    [RuntimeAsyncMethodGeneration(true)]
    private static async ValueTask NestAsync(Task task) => await task.ConfigureAwait(false);

    [RuntimeAsyncMethodGeneration(true)]
    private static async ValueTask ReadAsync(Channel<int> channel) => await channel.Reader.ReadAsync();

    private static async Task CutAsync(SimulatedCluster cluster)
    {
        var host = cluster.StartHost("echo", static async (_, stop) =>
        {
            using var listener = TcpListener.Create(7);
            listener.Start();
            using var accepted = await listener.AcceptTcpClientAsync(stop);
            await accepted.GetStream().CopyToAsync(accepted.GetStream(), stop);
        });
        await Task.Delay(1_000);
        using var client = new TcpClient("echo", 7);
        var stream = client.GetStream();
        var (sent, echoed) = (RandomNumberGenerator.GetBytes(1 << 20), new byte[1 << 20]);
        cluster.Cut(host, cluster.Self);
        Task[] transfers = [stream.WriteAsync(sent).AsTask(), stream.ReadExactlyAsync(echoed).AsTask()];
        await Task.Delay(10_000);
        Assert.DoesNotContain(transfers, static transfer => transfer.IsCompleted);
        cluster.Heal();
        await Task.WhenAll(transfers);
        Assert.True(sent.AsSpan().SequenceEqual(echoed));
        host.Kill();
        Assert.Equal(0, await stream.ReadAsync(echoed));
        Assert.Equal(
            SocketError.ConnectionRefused,
            Assert.ThrowsAny<SocketException>(static () => new TcpClient("echo", 7)).SocketErrorCode
        );
    }

    private static async Task FillAsync(SimulatedCluster cluster)
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        cluster.Self.FreeDiskBytes = 100;
        await File.WriteAllBytesAsync($"{folder}/a", new byte[80]);
        await Assert.ThrowsAsync<IOException>(() => File.WriteAllBytesAsync("b", new byte[80]));
        File.Move($"{folder}/a", $"{folder}/c");
        Assert.Equal([$"{folder}/c"], Directory.GetFiles(folder));
        Directory.Delete(folder, recursive: true);
        await File.WriteAllBytesAsync("b", new byte[80]);
        cluster.Self.DiskErrorChance = 1;
        await Assert.ThrowsAsync<IOException>(static () => File.WriteAllTextAsync("b", "x"));
    }
}
