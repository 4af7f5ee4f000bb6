using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.Bench;

/// <summary>A child process that is killed when this object is disposed.</summary>
internal sealed class Child : IDisposable
{
    private readonly Process _process;
    private string? _lastError;

    /// <summary>Starts any program.</summary>
    /// <param name="program">Its name or path.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="environment">Variables besides those of this process.</param>
    public Child(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
        : this(With(environment, ChildProcess.Describe(program, arguments, Pipes.All)))
    {
        // Standard error must be read, because the program waits when the pipe is full. Only its last line is kept, ignoring empty lines
        // and indented ones, which are stack frames.
        _process.ErrorDataReceived += (_, line) => _lastError = line.Data is null or [] or [' ' or '\t', ..] ? _lastError : line.Data;
        _process.BeginErrorReadLine();
    }

    /// <summary>
    /// Starts another instance of this program. The child must exit when its standard input ends, so that it does not outlive this process.
    /// </summary>
    /// <param name="arguments">The arguments after the program's name.</param>
    /// <param name="isOneOfMany">
    /// Whether dozens of these processes share a few processors. If so, the child's idle threads do not spin, and the JIT's profile-guided
    /// optimisation is off.
    /// </param>
    public Child(IEnumerable<string> arguments, bool isOneOfMany = false)
        : this(Again(arguments, isOneOfMany)) { }

    private Child(ProcessStartInfo start) => _process = ChildProcess.Start(start);

    private static ProcessStartInfo With(IReadOnlyDictionary<string, string>? environment, ProcessStartInfo start)
    {
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        return start;
    }

    /// <summary>The command that starts this program, with or without the dotnet host.</summary>
    public static string[] Self =>
        string.Equals(Path.GetFileNameWithoutExtension(Environment.ProcessPath), "dotnet", StringComparison.OrdinalIgnoreCase)
            ? [Environment.ProcessPath!, typeof(Child).Assembly.Location]
            : [Environment.ProcessPath!];

    private static ProcessStartInfo Again(IEnumerable<string> arguments, bool isOneOfMany)
    {
        var start = ChildProcess.Describe(Self[0], [.. Self[1..], .. arguments], Pipes.Input | Pipes.Output);

        if (isOneOfMany)
        {
            start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
            start.Environment["DOTNET_TieredPGO"] = "0";
        }

        return start;
    }

    public StreamWriter Input => _process.StandardInput;

    public StreamReader Output => _process.StandardOutput;

    public int Id => _process.Id;

    /// <summary>A line with the exit code and the last error output of the process; empty while it runs.</summary>
    public string ExitReport =>
        _process.HasExited ? $"\n{_process.StartInfo.FileName} has exited with code {_process.ExitCode}: {_lastError}" : "";

    /// <summary>The processor time and memory of the process.</summary>
    public (TimeSpan Processor, long ResidentBytes) Usage
    {
        get
        {
            _process.Refresh();
            return (_process.TotalProcessorTime, _process.WorkingSet64);
        }
    }

    /// <summary>The peak resident memory of the process, as of the last read of <see cref="Usage"/>.</summary>
    public long PeakResidentBytes => _process.PeakWorkingSet64;

    /// <summary>The bytes that the process has written to storage, as Linux counts them; null on other systems.</summary>
    public long? WrittenBytes =>
        File.Exists($"/proc/{Id}/io")
            ? long.Parse(
                File.ReadLines($"/proc/{Id}/io").First(static line => line.StartsWith("write_bytes", StringComparison.Ordinal)).Split(' ')[
                    1
                ]
            )
            : null;

    /// <summary>Reads the next line that it prints.</summary>
    public async Task<string> LineAsync(CancellationToken cancellationToken) =>
        await Output.ReadLineAsync(cancellationToken)
        ?? throw new InvalidOperationException($"a process that this one started has ended{ExitReport}");

    /// <summary>Waits for its end.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> EndedAsync(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    /// <summary>SIGKILL.</summary>
    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    /// <summary>Ends the process by closing its input.</summary>
    public void End() => _process.StandardInput.Close();

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            Kill();
        }

        _process.Dispose();
    }
}
