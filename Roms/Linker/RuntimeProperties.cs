using System.Text.Json;

namespace Wetware.Rom.Linker;

/// <summary>The values that <see cref="AppContext"/> has when the program starts.</summary>
internal static class RuntimeProperties
{
    /// <param name="configuration">The path of the program's <c>runtimeconfig.json</c>, which has the switches of its project.</param>
    public static SortedDictionary<string, string> Read(string configuration)
    {
        var properties = new SortedDictionary<string, string>(StringComparer.Ordinal);
        using var json = JsonDocument.Parse(File.ReadAllText(configuration));
        if (json.RootElement.GetProperty("runtimeOptions").TryGetProperty("configProperties", out var switches))
        {
            foreach (var property in switches.EnumerateObject())
            {
                var value = property.Value;
                properties[property.Name] = value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
            }
        }

        properties["APP_CONTEXT_BASE_DIRECTORY"] = "/";
        properties["RUNTIME_IDENTIFIER"] = "browser-wasm";
        return properties;
    }
}
