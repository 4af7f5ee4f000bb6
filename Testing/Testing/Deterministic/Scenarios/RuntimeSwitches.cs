using System.Reflection;
using System.Text.Json.Nodes;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>The switches in the <c>runtimeconfig.json</c> of an application, which the simulator's own process does not start with.</summary>
internal static class RuntimeSwitches
{
    /// <summary>The prefixes of the switches that are not taken from the application, because the simulator controls them itself.</summary>
    private static readonly string[] s_simulated =
    [
        "System.GC.",
        "System.Globalization.Invariant",
        "System.Globalization.PredefinedCulturesOnly",
        "System.Runtime.Tiered",
        "System.Threading.ThreadPool.",
        "System.Net.Sockets.",
    ];

    /// <exception cref="System.Text.Json.JsonException">The file is damaged.</exception>
    public static Dictionary<string, string> Of(Assembly application)
    {
        var path = Path.Combine(AppContext.BaseDirectory, $"{application.GetName().Name}.runtimeconfig.json");
        var file = File.Exists(path)
            ? JsonNode.Parse(
                File.ReadAllText(path),
                null,
                new() { AllowTrailingCommas = true, CommentHandling = System.Text.Json.JsonCommentHandling.Skip }
            )
            : null;
        return (file?["runtimeOptions"]?["configProperties"]?.AsObject() ?? [])
            .Where(static one => !Array.Exists(s_simulated, start => one.Key.StartsWith(start, StringComparison.Ordinal)))
            .ToDictionary(static one => one.Key, static one => one.Value?.ToString() ?? "");
    }

    /// <summary>Sets the switches for the whole process. Call it only in the simulator's child process.</summary>
    public static void Apply(Dictionary<string, string> switches)
    {
        foreach (var (name, value) in switches)
        {
            AppContext.SetData(name, value);
        }
    }
}
