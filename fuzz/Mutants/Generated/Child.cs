using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>A process that runs a mutant, which may loop or allocate for ever.</summary>
internal sealed class Child : IDisposable
{
    /// <summary>The heap limit of the process, in bytes as a hexadecimal number (2 GiB).</summary>
    private const string HeapMax = "80000000";

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The limit on elapsed time is this many times that on processor time. It catches a blocked process, which never reaches the latter.
    /// </summary>
    private const int WaitShare = 10;

    private readonly Process _process;

    public Child(IEnumerable<string> arguments)
    {
        var start = ChildProcess.Describe("dotnet", arguments, Pipes.All);
        start.Environment["DOTNET_GCHeapHardLimit"] = HeapMax;
        start.Environment["DOTNET_gcConcurrent"] = "0";
        // Simulated files are large and short-lived. On the large object heap, they would cause a full collection every few runs.
        start.Environment["DOTNET_GCLOHThreshold"] = "200000";
        start.Environment["DOTNET_GCgen0size"] = "4000000";
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["WW_SEED"] = "1";
        _process = ChildProcess.Start(start);
        _process.BeginErrorReadLine();
    }

    public StreamWriter Input => _process.StandardInput;

    public StreamReader Output => _process.StandardOutput;

    /// <summary>
    /// Waits for something that the process does. The limit counts its processor time, so a busy host cannot make a mutant look hung.
    /// </summary>
    public bool TryWait(Task task, TimeSpan limit)
    {
        var (before, clock) = (Used(), Stopwatch.StartNew());
        while (!task.Wait(s_lookEvery))
        {
            if (Used() - before > limit || clock.Elapsed / WaitShare > limit)
            {
                return false;
            }
        }

        return true;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private TimeSpan Used()
    {
        try
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
        catch (Exception failure) when (failure is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // It has ended, and its output ends too.
            return TimeSpan.Zero;
        }
    }
}
