using System.Diagnostics;
using System.Globalization;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Processes;

/// <summary>A host that runs <c>ww start</c>, with its own disk and clock. Its methods cause faults.</summary>
internal sealed class RealHost : IDisposable
{
    private const string Faketime = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1";
    private const int DiskBytes = 800 << 20;
    private const int LeftBytes = 1 << 20;
    private const int LinesTold = 15;
    private const int FillTriesMax = 20;

    private readonly string _home;
    private readonly string _disk;
    private readonly string[] _launcher;
    private readonly string[] _options;
    private readonly bool _hasDisk;
    private readonly Lock _reading = new();
    private Process? _process;

    /// <param name="number">Its number, counted from 0 in the order of creation.</param>
    /// <param name="folder">The folder for all hosts.</param>
    /// <param name="lan">The network; null if all hosts use this computer's loopback interface.</param>
    /// <param name="options">Further options of its node.</param>
    /// <param name="hasSmallDisk">Whether it has a small disk in memory, if the system allows it.</param>
    public RealHost(int number, string folder, Lan? lan, string[] options, bool hasSmallDisk)
    {
        (Number, _options) = (number, options);
        _home = Path.Combine(folder, number.ToString(CultureInfo.InvariantCulture));
        _disk = Path.Combine(_home, "disk");
        Directory.CreateDirectory(_disk);
        (var ip, _launcher) = lan?.Attach() ?? ("127.0.0.1", []);
        var port = lan is null ? Ports.Take() : 9000;
        Address = string.Create(CultureInfo.InvariantCulture, $"/ip4/{ip}/tcp/{port}");
        _hasDisk =
            hasSmallDisk
            && lan is not null
            && Shell.TryRun("mount", "-t", "tmpfs", "-o", $"size={DiskBytes.ToString(CultureInfo.InvariantCulture)}", "tmpfs", _disk)
                is null;
    }

    /// <summary>Whether the clocks of hosts can be set, with faketime.</summary>
    public static bool HasClocks => File.Exists(Faketime);

    public int Number { get; }

    /// <summary>The number of file descriptors that its node can have; 0 for the limit of this process.</summary>
    public int DescriptorsMax { get; init; }

    /// <summary>The build that its next start runs.</summary>
    public string[] Program { get; set; } = WwCommand.Program;

    public string Address { get; }

    public bool IsUp => _process is not null;

    /// <summary>The memory that its node takes in bytes; 0 if it is not running.</summary>
    public long MemoryBytes => Read(static process => process.WorkingSet64);

    /// <summary>The processor time of its node, and the most memory that it has had; 0 if it is not running.</summary>
    public (TimeSpan Processor, long PeakBytes) Usage => Read(static process => (process.TotalProcessorTime, process.PeakWorkingSet64));

    /// <summary>Whether it is paused.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Whether an older copy of its data folder exists.</summary>
    public bool HasCopy => Directory.Exists(Copy);

    /// <summary>Whether its disk is small enough to be filled.</summary>
    public bool CanFill => _hasDisk;

    /// <summary>The data folder of its node.</summary>
    public string Data => Path.Combine(_disk, "data");

    private string Copy => Path.Combine(_home, "copy");

    private string Log => Path.Combine(_home, "log");

    private string Ballast => Path.Combine(_disk, "ballast");

    private string Clock => Path.Combine(_home, "clock");

    /// <summary>Starts its node.</summary>
    /// <param name="join">The addresses to join; empty to found a cluster.</param>
    /// <param name="hasClock">Whether its clock can be set during this run, which makes the node slow.</param>
    public void Start(IEnumerable<string> join, bool hasClock = false)
    {
        string[] command =
        [
            .. _launcher,
            .. Program,
            "start",
            "--open",
            "--listen",
            Address,
            "--data-folder",
            Data,
            .. _options,
            .. join.SelectMany(static address => new[] { "--join", address }),
        ];
        // The shell is replaced by the node, whose output goes to the file. So no process has to read it.
        var limit = DescriptorsMax == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"ulimit -n {DescriptorsMax}; ");
        var start = ChildProcess.Describe(
            "sh",
            ["-c", limit + "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1", "sh", Log, .. command],
            Pipes.None
        );
        WwCommand.RemoveOptions(start);
        if (hasClock)
        {
            GiveClock(start, null);
            start.Environment["FAKETIME_TIMESTAMP_FILE"] = Clock;
            start.Environment["FAKETIME_CACHE_DURATION"] = "1";
            SetClock("+0");
        }

        _process = ChildProcess.Start(start);
    }

    /// <summary>Gives a process a clock of its own.</summary>
    /// <param name="start">The process.</param>
    /// <param name="offset">See <see cref="SetClock"/>; null if the process reads the offset from a file.</param>
    public static void GiveClock(ProcessStartInfo start, string? offset)
    {
        start.Environment["LD_PRELOAD"] = Faketime;
        if (offset is not null)
        {
            start.Environment["FAKETIME"] = offset;
        }

        start.Environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        start.Environment["NO_FAKE_STAT"] = "1";

        // With this fix of libfaketime, which is on by default, each timed wait of .NET returns at once.
        start.Environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
    }

    /// <summary>SIGKILL: no handler runs, and nothing is flushed.</summary>
    public void Kill()
    {
        RequireAlive();
        End();
    }

    /// <summary>SIGTERM: the node stops gracefully.</summary>
    public async Task TerminateAsync(CancellationToken cancellationToken)
    {
        Signal("TERM");
        if (!await EndsAsync(TimeSpan.FromSeconds(30), cancellationToken))
        {
            throw new ProcessFailure($"node {Number} does not end after SIGTERM");
        }
    }

    /// <summary>Waits for its node to end by itself, after which it can be started again.</summary>
    public async Task<bool> EndsAsync(TimeSpan within, CancellationToken cancellationToken)
    {
        await Task.WhenAny(_process!.WaitForExitAsync(cancellationToken), Task.Delay(within, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        var hasEnded = HasEnded;
        End();
        return hasEnded;
    }

    /// <summary>SIGSTOP: connections stay open, but nothing moves.</summary>
    public void Stop()
    {
        IsStopped = true;
        Signal("STOP");
    }

    /// <summary>SIGCONT.</summary>
    public void Continue()
    {
        IsStopped = false;
        Signal("CONT");
    }

    /// <summary>Deletes everything on the host's disk, including its identity. Its node must have ended.</summary>
    public void Wipe() => Directory.Delete(Data, recursive: true);

    /// <summary>Copies its disk. Its node must have ended.</summary>
    public void MakeCopy()
    {
        if (HasCopy)
        {
            Directory.Delete(Copy, recursive: true);
        }

        Shell.Run("cp", "-a", "--sparse=always", Data, Copy);
    }

    /// <summary>Replaces the content of its disk by the copy. Its node must have ended.</summary>
    public void PutCopyBack()
    {
        Wipe();
        Shell.Run("mv", Copy, Data);
    }

    /// <summary>Copies its disk to another host. The nodes of both must have ended.</summary>
    public void CloneTo(RealHost other) => Shell.Run("cp", "-a", "--sparse=always", Data, other.Data);

    /// <summary>Whether its node has ended by itself.</summary>
    public bool HasEnded => _process is { HasExited: true };

    /// <summary>Forgets a node that has ended by itself, so that it can be started again.</summary>
    public void Bury() => End();

    /// <summary>Fills its disk almost completely.</summary>
    public void Fill()
    {
        var error = "";
        for (var tries = 0; error is not null; tries++)
        {
            // The node may take some of the space meanwhile.
            var left = new DriveInfo(_disk).AvailableFreeSpace - LeftBytes;
            error = Shell.TryRun("fallocate", "-l", Math.Max(1, left).ToString(CultureInfo.InvariantCulture), Ballast);
            if (error is not null && tries == FillTriesMax)
            {
                throw new ProcessFailure($"the disk of node {Number} cannot be filled: {error}");
            }
        }
    }

    public void Free() => File.Delete(Ballast);

    /// <summary>Sets its clock: "+5h" is five hours ahead. The node notices it within a second.</summary>
    public void SetClock(string offset) => File.WriteAllText(Clock, offset);

    /// <exception cref="ProcessFailure">Its node has ended by itself.</exception>
    public void RequireAlive()
    {
        if (_process is { HasExited: true } process)
        {
            throw new ProcessFailure($"node {Number} ended by itself with exit code {process.ExitCode}\n{LastWords()}");
        }
    }

    /// <summary>The last lines of its log.</summary>
    public string LastWords() =>
        File.Exists(Log) ? string.Join('\n', File.ReadLines(Log).TakeLast(LinesTold).Select(line => $"  {Number}: {line}")) : "";

    public void Dispose()
    {
        End();
        if (_hasDisk)
        {
            Shell.TryRun("umount", "-l", _disk);
        }
    }

    private void End()
    {
        if (_process is { } process)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
            (_process, IsStopped) = (null, false);
        }
    }

    private void Signal(string name)
    {
        RequireAlive();
        Shell.Signal(name, _process!.Id);
    }

    /// <summary>
    /// Reads a figure of the node's process. It takes a lock, because a concurrent <c>Refresh</c> would make the process look as if it had
    /// exited.
    /// </summary>
    private T Read<T>(Func<Process, T> figure)
        where T : struct
    {
        lock (_reading)
        {
            _process?.Refresh();
            return _process is { HasExited: false } process ? figure(process) : default;
        }
    }
}
