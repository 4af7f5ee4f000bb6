using System.Runtime.InteropServices;

namespace Wetware.Cli;

/// <summary>
/// SIGHUP, which a closed terminal, logrotate and 'systemctl reload' send. On Windows, a closed console always ends the process.
/// </summary>
internal static class Hangup
{
    /// <summary>Runs an action instead of ending the process, until the result is disposed.</summary>
    public static IDisposable? Handle(Action action) =>
        OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
            {
                context.Cancel = true;
                action();
            });
}
