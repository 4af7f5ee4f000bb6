using System.Text;
using Wetware.Rom.Host;

namespace Wetware.Rom;

/// <summary>The methods that the linker makes the base library call, in place of its stubs for browsers. See the linker's Stubs.</summary>
internal static class Replacements
{
    /// <summary>Returns the exception for a call that cannot work.</summary>
    public static object Unsupported(string what, string why) => Refusal(what, why);

    public static Stream OpenStandardInput() => new StandardInput();

    /// <summary>The standard streams of a ROM come from its host, and are never a terminal.</summary>
    public static bool IsRedirected() => true;

    /// <summary>A ROM behaves like a Unix system without a system log, which is where Debug and Trace write.</summary>
    public static void WriteToSystemLog(string message) => _ = message;

    /// <summary>The browser's Thread.Sleep keeps the processor busy.</summary>
    public static void Sleep(int milliseconds)
    {
        if (milliseconds == Timeout.Infinite)
        {
            throw Refusal("Thread.Sleep without an end", "it would stop all tasks and timers for ever; await Task.Delay instead");
        }

        EventLoop.Sleep(milliseconds * 1_000_000L);
    }

    public static bool SpinUntil(Func<bool> condition, int milliseconds)
    {
        ArgumentNullException.ThrowIfNull(condition);
        ArgumentOutOfRangeException.ThrowIfLessThan(milliseconds, Timeout.Infinite);
        var holds = condition();
        if (!holds && milliseconds != 0)
        {
            throw Refusal("SpinWait.SpinUntil", "it has one thread, so nothing else runs during the wait; await a task instead");
        }

        return holds;
    }

    /// <summary>Runs just before .NET opens a file. The C library has no flag that would carry this to the system call.</summary>
    public static void BeforeOpen(string path, FileShare share)
    {
        if (share == FileShare.None && !Startup.Files.TryLockNextOpen(path))
        {
            throw Refusal(
                "FileShare.None on this host",
                "File.Create, File.Open and File.Copy use it too, and only Wetware 0.10 and later can lock files; upgrade the host"
            );
        }
    }

    /// <summary>The host gives a new file its default permissions, which can let everybody read it.</summary>
    public static void RequireReadable(UnixFileMode mode)
    {
        if ((mode & UnixFileMode.OtherRead) == 0)
        {
            throw Refusal(
                "a UnixCreateMode that hides a file or folder from others",
                "WASI has no permissions of files; leave the mode out, and restrict the granted folder on the host"
            );
        }
    }

    public static void RequireReadable(UnixFileMode? mode) => RequireReadable(mode ?? UnixFileMode.OtherRead);

    /// <summary>Without the data of cultures, .NET returns each text as it is. That is right only for one that is normalized.</summary>
    public static void RequireNormalized(ReadOnlySpan<char> text, NormalizationForm form)
    {
        // Form C changes no character below the first combining mark, and no form changes ASCII.
        var stableMax = form == NormalizationForm.FormC ? '\u02ff' : '\u007f';
        if (text.ContainsAnyExceptInRange('\0', stableMax))
        {
            throw Refusal("string.Normalize or IsNormalized on this text", "it has no tables of Unicode for that; use a managed library");
        }
    }

    public static void RequireNormalized(string text, NormalizationForm form) => RequireNormalized(text.AsSpan(), form);

    /// <summary>Lets a <see cref="Uri"/> keep a host in any script as it is, as ordinary .NET does with InvariantGlobalization.</summary>
    public static string AppendHost(string? start, ReadOnlySpan<char> host) => string.Concat(start, host);

    private static PlatformNotSupportedException Refusal(string what, string why) => new($"a ROM cannot use {what}: {why}");
}
