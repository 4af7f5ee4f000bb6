using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Wetware.Cli.Locks;

/// <summary>
/// A command in a job object. ww joins the job first, so that no process starts outside it. The handle stays open until ww ends, and then
/// the system kills what is left.
/// </summary>
internal sealed partial class WindowsJob : IProcessGroup
{
    // JobObjectBasicProcessIdList, JobObjectExtendedLimitInformation, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE and ERROR_FILE_NOT_FOUND.
    private const int ProcessList = 3;
    private const int ExtendedLimits = 9;
    private const uint KillOnClose = 0x2000;
    private const int FileNotFound = 2;

    /// <summary>The maximum number of processes that one call lists. Further processes are listed once some of these have ended.</summary>
    private const int ListedMax = 1024;

    private readonly nint _job = Create(0, 0);
    private readonly Process _process;

    /// <exception cref="Win32Exception">The command cannot be started.</exception>
    public WindowsJob(ProcessStartInfo start)
    {
        using var self = Process.GetCurrentProcess();
        if (_job == 0 || !TrySetFlags(KillOnClose) || !Assign(_job, self.Handle))
        {
            throw new Win32Exception();
        }

        start.FileName = Find(start.FileName);
        _process = Process.Start(start)!;
        Output = start.RedirectStandardOutput ? _process.StandardOutput.BaseStream : null;
        Exited = WaitAsync();
    }

    public Task<int> Exited { get; }

    public Stream? Output { get; }

    public bool IsEmpty => Exited.IsCompleted && Members().Length == 0;

    public int[] Members()
    {
        // The buffer holds two counts, and then the process ids. The error is ignored, because the call fills the buffer even if not all
        // ids fit.
        const int HeaderBytes = 2 * sizeof(uint);
        var list = new byte[HeaderBytes + (ListedMax * nint.Size)];
        _ = Query(_job, ProcessList, list, list.Length, 0);
        var ids = MemoryMarshal.Cast<byte, nint>(list.AsSpan(HeaderBytes))[..BitConverter.ToInt32(list, sizeof(uint))].ToArray();
        return [.. ids.Select(static id => (int)id).Where(static id => id != Environment.ProcessId)];
    }

    public void Release()
    {
        if (!TrySetFlags(0))
        {
            Console.Error.WriteLine($"ww: the processes of the command end with ww: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    public void Terminate() => Kill();

    public void Kill()
    {
        foreach (var id in Members())
        {
            try
            {
                using var member = Process.GetProcessById(id);
                member.Kill();
            }
            catch (Exception failure) when (failure is ArgumentException or InvalidOperationException or Win32Exception)
            {
                // Either the process has already ended, or it cannot be killed. Then it stays in the job, and is reported later.
            }
        }
    }

    /// <summary>
    /// Does nothing. A job object has no limit on wall time, and a Windows console does not suspend ww, so no deadline is needed.
    /// </summary>
    public void UpdateDeadline() { }

    public void Dispose() => _process.Dispose();

    /// <summary>Finds a program as PowerShell does: in PATH with the extensions of PATHEXT, and not in the current folder.</summary>
    private static string Find(string program)
    {
        var folders = Path.GetFileName(program) == program ? List("PATH", "") : [""];
        var endings = List("PATHEXT", ".COM;.EXE;.BAT;.CMD");
        var files =
            from folder in folders
            from ending in Path.HasExtension(program) ? ["", .. endings] : endings
            select Path.Join(folder.Trim('"'), program + ending);
        return Path.GetFullPath(files.FirstOrDefault(File.Exists) ?? throw new Win32Exception(FileNotFound));

        static string[] List(string name, string otherwise) =>
            (Environment.GetEnvironmentVariable(name) ?? otherwise).Split(';', StringSplitOptions.RemoveEmptyEntries);
    }

    private async Task<int> WaitAsync()
    {
        await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        return _process.ExitCode;
    }

    private bool TrySetFlags(uint flags)
    {
        // In JOBOBJECT_EXTENDED_LIMIT_INFORMATION, the flags follow two 64-bit time limits.
        var limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        MemoryMarshal.Write(limits.AsSpan(2 * sizeof(long)), flags);
        return Set(_job, ExtendedLimits, limits, limits.Length);
    }

    [LibraryImport("kernel32", EntryPoint = "CreateJobObjectW", SetLastError = true)]
    private static partial nint Create(nint attributes, nint name);

    [LibraryImport("kernel32", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Set(nint job, int kind, ReadOnlySpan<byte> information, int length);

    [LibraryImport("kernel32", EntryPoint = "QueryInformationJobObject", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Query(nint job, int kind, Span<byte> information, int length, nint written);

    [LibraryImport("kernel32", EntryPoint = "AssignProcessToJobObject", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Assign(nint job, nint process);
}
