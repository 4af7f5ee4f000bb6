using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Host.Services.Processes;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Wetware.Wasmtime;

namespace Wetware.Bench.Wasm;

/// <summary>
/// Measures the cost of a process that waits for its socket: as many as the system allows, up to 10,000.
/// </summary>
internal static class WaitingBench
{
    // A program that waits in poll_oneoff for its socket of module "ww", to which nothing is written. It uses one page of its memory.
    public static readonly byte[] Wait = Convert.FromBase64String(
        "AGFzbQEAAAABEANgAAF/YAR/f39/AX9gAAACNgICd3cKc29ja19jbG9zZQAAFndhc2lfc25hcHNob3RfcHJldmlldzELcG9sbF9vbmVvZmYAAQMCAQIFA"
            + "wEAAQcTAgZtZW1vcnkCAAZfc3RhcnQAAgoRAQ8AQQBBwABBAUGAARABGgsLEAEAQQgLCgEAAAAAAAAA6AM="
    );

    public static int Run(bool smoke) =>
        new[] { "wasmtime", "managed" }.Sum(engine => RunAsync(engine, smoke ? 20 : CountMax()).GetAwaiter().GetResult());

    /// <summary>A process takes ten mappings, and guests get three quarters of all.</summary>
    private static int CountMax()
    {
        const string Setting = "/proc/sys/vm/max_map_count";
        return File.Exists(Setting) ? Math.Min(10_000, int.Parse(File.ReadAllText(Setting), CultureInfo.InvariantCulture) / 14) : 1_000;
    }

    private static async Task<int> RunAsync(string engine, int count)
    {
        var options = ProcessOptions.Default with
        {
            Engines = [new WasmtimeEngine()],
            Engine = engine,
            CodeBytesMax = 0,
            CountMax = count + 10,
            SessionCountMax = count + 10,
        };
        await using var table = new ProcessTable(options, NullLogger.Instance);
        var executor = Executor.Client.Serve(
            new ExecutorServer(table, new BytecodeStore(options), new ProcessGroup(ProcessTable.Root, new SessionBudget()))
        );
        var (here, there) = Transports.InMemory();
        await using var server = RpcConnection.Start(there, RpcOptions.Inline with { Bootstrap = executor.Capability });
        await using var client = RpcConnection.Start(here, RpcOptions.Inline);
        var processes = new ProcessClient(client.Bootstrap<Executor.Client>());
        var running = new List<RemoteProcess>();
        for (var i = 0; i < 10; i++)
        {
            running.Add(await processes.StartAsync(Wait, new ProcessRequest("wait")));
        }

        var (resident, managed) = await SettledAsync();
        for (var i = 0; i < count; i++)
        {
            running.Add(await processes.StartAsync(Wait, new ProcessRequest("wait")));
        }

        var (residentAfter, managedAfter) = await SettledAsync();
        var isRight = table.Count == running.Count;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{engine}, {count} waiting processes: {(residentAfter - resident) / count / 1024.0:0.0} KB resident each, of that "
                    + $"{(managedAfter - managed) / count / 1024.0:0.0} KB on the heap, 4 KB the guest's memory; goal 40 beyond that"
            )
        );
        foreach (var process in running)
        {
            await process.KillAsync();
            _ = await process.WaitAsync();
            process.Dispose();
        }

        return isRight && table.Count == 0 ? 0 : 1;
    }

    /// <summary>The resident memory and the heap in bytes, when all processes wait and after a garbage collection.</summary>
    private static async Task<(long Resident, long Managed)> SettledAsync()
    {
        long last;
        var resident = long.MaxValue;
        do
        {
            await Task.Delay(300);
            GC.Collect(2, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            GC.WaitForPendingFinalizers();
            last = resident;
            resident = Environment.WorkingSet;
        } while (Math.Abs(last - resident) > 1 << 20);
        return (resident, GC.GetTotalMemory(forceFullCollection: true));
    }
}
