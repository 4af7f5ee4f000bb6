namespace Wetware.Architecture.Tests;

/// <summary>The packed assemblies, and the assemblies that each of them may use.</summary>
internal static class Layers
{
    public static readonly IReadOnlyDictionary<string, string[]> Below = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["Wetware.Core"] = [],
        ["Wetware.Capnp"] = ["Wetware.Core"],
        ["Wetware.Rpc"] = ["Wetware.Core", "Wetware.Capnp"],
        ["Wetware.Compiler"] = ["Wetware.Core", "Wetware.Capnp"],
        ["Wetware.SourceGenerator"] = ["Wetware.Compiler"],
        ["Wetware.Hosting"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Rpc"],
        ["Wetware.Linearizability"] = ["Wetware.Core"],
        ["Wetware.Testing"] =
        [
            "Wetware.Linearizability",
            "Wetware.Capnp",
            "Wetware.Rpc",
            "Wetware.Raft",
            "Wetware.Queue",
            "Wetware.Core",
            "Wetware.Protocol",
            "Wetware.Client",
            "Wetware.Host",
        ],
        ["Wetware.Protocol"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Rpc"],
        ["Wetware.Client"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Rpc", "Wetware.Protocol"],
        ["Wetware.Client.Hosting"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client"],
        ["Wetware.AspNetCore"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client", "Wetware.Host"],
        ["Wetware.Extensions"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client"],
        ["Wetware.Membership"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Raft"] = ["Wetware.Core"],
        ["Wetware.Queue"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Wasm"] = ["Wetware.Core"],
        ["Wetware.Wasmtime"] = ["Wetware.Core", "Wetware.Wasm"],
        ["Wetware.Crawler"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Host"] =
        [
            "Wetware.Core",
            "Wetware.Capnp",
            "Wetware.Rpc",
            "Wetware.Protocol",
            "Wetware.Client",
            "Wetware.Client.Hosting",
            "Wetware.Membership",
            "Wetware.Raft",
            "Wetware.Queue",
            "Wetware.Wasm",
            "Wetware.Crawler",
        ],
    };

    public static IEnumerable<string> Names => Below.Keys;
}
