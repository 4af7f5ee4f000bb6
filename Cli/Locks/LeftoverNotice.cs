using System.Diagnostics;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Locks;

/// <summary>
/// Names the processes that keep a lock held after its command has ended. Create it when the command's first process ends.
/// </summary>
internal sealed class LeftoverNotice(string lockName, Leftovers leftovers)
{
    /// <summary>The maximum number of processes that a notice names. Further processes are only counted.</summary>
    private const int NamedMax = 10;

    /// <summary>The delay before the first notice, so that processes which end soon after the command cause none.</summary>
    private static readonly TimeSpan s_first = TimeSpan.FromSeconds(1);

    /// <summary>How often the processes are listed. A list is printed only if it has changed.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private TimeSpan _due = s_first;
    private int[]? _told;

    public void PrintIfDue(IProcessGroup group)
    {
        if (_clock.Elapsed < _due)
        {
            return;
        }

        _due = _clock.Elapsed + s_interval;
        int[] members = [.. group.Members().Order()];
        if (group.IsEmpty || (_told is not null && _told.SequenceEqual(members)))
        {
            return;
        }

        var names = members.Length == 0 ? "processes that this user cannot list" : string.Join(", ", members.Take(NamedMax).Select(Name));
        var more = members.Length > NamedMax ? $" and {members.Length - NamedMax} more" : "";
        var advice =
            _told is null && leftovers == Leftovers.Wait ? "; '--leftovers stop' ends them, '--leftovers leave' lets them run" : "";
        var line = $"ww: the command has ended, but lock '{lockName}' stays held for its processes: {names}{more}{advice}";
        _told = members;
        try
        {
            Console.Error.WriteLine(Printable.Of(line));
        }
        catch (IOException)
        {
            // The notice cannot be written. Stop printing it, but keep supervising the command.
            _due = TimeSpan.MaxValue;
        }
    }

    /// <summary>
    /// Describes a process, as in "812 (dotnet VBCSCompiler.dll)". Arguments can be secrets, so only the first argument that names a file
    /// is shown.
    /// </summary>
    private static string Name(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            var arguments = OperatingSystem.IsLinux() ? File.ReadAllText($"/proc/{id}/cmdline").Split('\0') : [];
            var file = arguments.Skip(1).FirstOrDefault(File.Exists);
            return file is null ? $"{id} ({process.ProcessName})" : $"{id} ({process.ProcessName} {Path.GetFileName(file)})";
        }
        catch (Exception failure)
            when (failure is ArgumentException or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            // The process has ended, or this user may not see it.
            return $"{id}";
        }
    }
}
