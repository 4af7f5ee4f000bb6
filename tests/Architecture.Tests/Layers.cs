namespace Wetware.Architecture.Tests;

/// <summary>The assemblies that ship in packages, and the assemblies that each of them may use.</summary>
internal static class Layers
{
    private static readonly string[] Runtime =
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
    ];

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
            "Wetware.Client.Hosting",
            "Wetware.Runtime",
            "Wetware.Host",
        ],
        ["Wetware.Protocol"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Rpc"],
        ["Wetware.Client"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Rpc", "Wetware.Protocol"],
        ["Wetware.Client.Hosting"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client"],
        ["Wetware.Runtime.AspNetCore"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client", "Wetware.Runtime"],
        ["Wetware.Extensions"] = ["Wetware.Core", "Wetware.Protocol", "Wetware.Client"],
        ["Wetware.Membership"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Raft"] = ["Wetware.Core"],
        ["Wetware.Queue"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Wasm"] = ["Wetware.Core"],
        ["Wetware.Wasmtime"] = ["Wetware.Core", "Wetware.Wasm"],
        ["Wetware.Crawler"] = ["Wetware.Core", "Wetware.Capnp", "Wetware.Protocol"],
        ["Wetware.Runtime"] = Runtime,
        ["Wetware.Modules.Ephemeral"] = [.. Runtime, "Wetware.Runtime"],
        ["Wetware.Modules.Programs"] = [.. Runtime, "Wetware.Runtime", "Wetware.Wasm"],
        ["Wetware.Modules.Crawling"] = [.. Runtime, "Wetware.Runtime", "Wetware.Wasm", "Wetware.Crawler", "Wetware.Modules.Programs"],
        ["Wetware.Host"] =
        [
            .. Runtime,
            "Wetware.Runtime",
            "Wetware.Crawler",
            "Wetware.Modules.Ephemeral",
            "Wetware.Modules.Programs",
            "Wetware.Modules.Crawling",
        ],
    };

    public static IEnumerable<string> Names => Below.Keys;
}
