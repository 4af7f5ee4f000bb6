using System.Security.Cryptography;
using Wetware.Core;

namespace Wetware.Wasm.Wasi;

/// <summary>The resources that WASI gives a guest (a running WebAssembly program). The guest cannot use anything else.</summary>
internal sealed record WasiOptions
{
    /// <summary>The maximum number of open descriptors. At the limit, opening a file fails with EMFILE.</summary>
    public int DescriptorsMax { get; init; } = 256;

    /// <summary>The arguments. The first one is the program's name.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = ["guest"];

    /// <summary>The environment variables.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The preopened folders. Their descriptors start at 3.</summary>
    public IReadOnlyList<Preopen> Preopens { get; init; } = [];

    /// <summary>Standard input. Read on the guest's thread. Empty by default.</summary>
    public Stream Input { get; init; } = Stream.Null;

    /// <summary>Standard output. Written on the guest's thread.</summary>
    public Stream Output { get; init; } = Stream.Null;

    /// <summary>Standard error. Written on the guest's thread.</summary>
    public Stream Error { get; init; } = Stream.Null;

    /// <summary>
    /// Whether the three standard streams are used with blocking calls. That is faster, but stopping the guest does not end such a call.
    /// </summary>
    public bool BlocksInStreams { get; init; }

    /// <summary>The source of the guest's real-time and monotonic clocks, and of its timeouts.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Fills a buffer with random bytes.</summary>
    public Action<byte[]> Random { get; init; } = static buffer => RandomNumberGenerator.Fill(buffer);

    /// <summary>The socket that the guest reaches through its imports from the module "ww"; null for none.</summary>
    public IGuestSocket? Socket { get; init; }

    internal void Validate()
    {
        Invariant.Check(DescriptorsMax >= WasiProcess.FirstPreopen + Preopens.Count);
        foreach (var text in Arguments)
        {
            Invariant.Check(!text.Contains('\0', StringComparison.Ordinal));
        }
    }
}
