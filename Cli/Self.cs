using System.Diagnostics;
using Wetware.Core.Identity;

namespace Wetware.Cli;

/// <summary>Starts this program again with other arguments, and without the options in the environment, except for WW_CRYPTO.</summary>
internal static class Self
{
    public static ProcessStartInfo StartInfo(IEnumerable<string> arguments)
    {
        var host = Environment.ProcessPath ?? throw new InvalidOperationException("the path of this process is unknown");
        var start = new ProcessStartInfo(host, arguments) { UseShellExecute = false };
        if (Path.GetFileNameWithoutExtension(host).Equals("dotnet", StringComparison.OrdinalIgnoreCase))
        {
            start.ArgumentList.Insert(0, typeof(Self).Assembly.Location);
        }

        // Remove the WW_ variables. With the user's WW_JOIN, for example, a node of the demo would join a real cluster.
        foreach (
            var name in start.Environment.Keys.Where(static name => name.StartsWith("WW_", StringComparison.OrdinalIgnoreCase)).ToList()
        )
        {
            start.Environment.Remove(name);
        }

        if (Environment.GetEnvironmentVariable(P256Provider.Variable) is { } provider)
        {
            start.Environment[P256Provider.Variable] = provider;
        }

        return start;
    }
}
