using System.Diagnostics;
using System.Globalization;

namespace Wetware.Crawler.Tests;

/// <summary>The processor time of the current thread, which does not grow while a busy machine runs others.</summary>
internal static class ThreadTime
{
    /// <summary>Linux reports it in hundredths of a second. Elsewhere, this is the wall clock.</summary>
    public static TimeSpan Now
    {
        get
        {
            if (!OperatingSystem.IsLinux())
            {
                return Stopwatch.GetElapsedTime(0);
            }

            // After the name of the thread, the twelfth field is the time in user mode (proc_pid_stat(5)).
            var fields = File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ');
            return TimeSpan.FromMilliseconds(10 * long.Parse(fields[11], CultureInfo.InvariantCulture));
        }
    }
}
