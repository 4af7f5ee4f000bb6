using Wetware.Client;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Tests.Processes;

/// <summary>Runs alone, because it measures the memory of the process.</summary>
[CollectionDefinition(nameof(QuotaTests), DisableParallelization = true)]
[Collection(nameof(QuotaTests))]
[Long]
public class QuotaTests
{
    [Theory]
    [InlineData("managed", "worker", "cpu-time-max")]
    [InlineData("wasmtime", "worker", "cpu-time-max")]
    [InlineData("wasmtime", "worker", "fuel")]
    [InlineData("wasmtime", "hog", "total-memory-bytes-max")]
    public async Task A_greedy_program_is_stopped_and_a_modest_one_is_not(string engine, string rom, string quota)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the use of a thread is known only on Linux");
        await using var host = new ProcessHost(
            Roms.On(engine) with
            {
                CpuTimeMax = quota == "cpu-time-max" ? TimeSpan.FromMilliseconds(500) : null,
                FuelMax = quota == "fuel" ? 1_000_000 : 0,
                MemoryBytesMax = 1 << 30,
                TotalMemoryBytesMax = 128 << 20,
            }
        );
        using var modest = await host.Processes.StartAsync(
            Roms.Worker,
            new ProcessRequest("echo") { Input = new System.IO.Pipelines.Pipe().Reader.AsStream() }
        );
        using var greedy = await host.Processes.StartAsync(Roms.Load(rom), new ProcessRequest("spin"));
        Assert.Contains(quota, (await greedy.WaitAsync().WaitAsync(Dialogue.Patience)).Reason, StringComparison.Ordinal);
        Assert.Equal(modest.Pid, Assert.Single(await host.Processes.ListAsync()).Pid);
    }
}
