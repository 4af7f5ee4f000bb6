using System.Runtime.CompilerServices;

namespace Wetware.Testing;

/// <summary>
/// Gives the tests and their child processes a configuration folder of their own, and so their own automatic secret. The developer's secret
/// and contexts are neither used nor changed.
/// </summary>
internal static class OwnConfiguration
{
    [ModuleInitializer]
    internal static void Use()
    {
        // The simulator's worker has its home on a simulated disk.
        if (Environment.GetEnvironmentVariable("HOME") == "/simulated")
        {
            return;
        }

        Environment.SetEnvironmentVariable("XDG_CONFIG_HOME", Path.Combine(AppContext.BaseDirectory, "no-configuration"));
        Environment.SetEnvironmentVariable("WW_SECRET", null);
        Environment.SetEnvironmentVariable("WW_SECRET_FILE", null);
    }
}
