using Wetware.Cli.Tests.Disks;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Budget;

/// <summary>A node with the smallest memory budget, in the heap of a container with 256 MiB.</summary>
internal static class SmallNode
{
    private static readonly Dictionary<string, string> s_environment = new(StringComparer.Ordinal)
    {
        ["DOTNET_GCHeapHardLimit"] = $"{192 << 20:x}",
        ["WW_MEMORY_BUDGET_BYTES"] = $"{Host.Platform.Budget.MemoryBudget.BytesMin}",
        ["WW_HTTP"] = "http://127.0.0.1:0",
    };

    public static WwNode On(SmallDisk disk, string name = "node", string? join = null) =>
        new(name, disk.Path, join) { Environment = s_environment };
}
