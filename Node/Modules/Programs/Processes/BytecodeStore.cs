using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A cache of bytecode by content id. When it is full, the least recently used entry is removed. Safe for concurrent use.
/// </summary>
internal sealed class BytecodeStore(ProcessOptions options, ILogger? logger = null, ProcessorShares? shares = null)
{
    // Limits concurrent reads of bytecode from blobs, because a small request can make the node load a large program.
    private readonly RateLimiter _fetches = Permits.Of(Limits.CompilationsMax);

    private readonly Lock _lock = new();
    private readonly long _bytesMax = options.BytecodeBytesMax;

    // The capacity includes the overhead of one entry, so that bytecode of the largest size fits. IsBlob marks bytecode that came only from
    // blobs, which not every client may read.
    private readonly LruCache<Cid, (byte[] Bytecode, bool IsBlob)> _entries = new(options.BytecodeBytesMax + Limits.BytecodeOverheadBytes);
    private readonly HashSet<Cid> _preparing = [];
    private Task _prepared = Task.CompletedTask;

    public ProgramCompiler Compiler { get; } = new(options, logger ?? NullLogger.Instance, shares);

    /// <summary>Reads a blob of at most the given number of bytes. The property is null when programs run without a node.</summary>
    public Func<Cid, long, CancellationToken, Task<byte[]>>? ReadBlob { get; set; }

    /// <summary>Stores a copy of the bytecode, and returns its content id; null if the bytecode is larger than the whole cache.</summary>
    public Cid? Put(ReadOnlySpan<byte> bytecode)
    {
        if (bytecode.Length > _bytesMax)
        {
            return null;
        }

        return Put(Cid.Of(bytecode), bytecode, isBlob: false);
    }

    /// <summary>Returns bytecode from the cache, or else from the blobs of the cluster.</summary>
    /// <exception cref="WetwareException">It is not found, or is too large.</exception>
    public async Task<byte[]> FindAsync(Cid cid, bool readsBlobs, CancellationToken cancellationToken)
    {
        if (TryGet(cid, readsBlobs, out var bytecode))
        {
            return bytecode;
        }

        if (cid.IsNone || !readsBlobs || ReadBlob is null)
        {
            throw new WetwareException(
                FailureReason.NotFound,
                $"bytecode {(cid.IsNone ? "of that id" : cid.ToString())} is not in the cache"
                    + (readsBlobs || ReadBlob is null ? "" : "; to run a blob, a client needs 'blobs.read'")
            );
        }

        using var permit = await _fetches.AcquireAsync(1, cancellationToken).ConfigureAwait(false);
        if (!TryGet(cid, readsBlobs, out bytecode))
        {
            bytecode = await ReadBlob(cid, Math.Min(_bytesMax, ModuleLimits.Default.ModuleBytesMax), cancellationToken)
                .ConfigureAwait(false);
            Put(cid, bytecode, isBlob: true);
        }

        return bytecode;
    }

    /// <summary>
    /// Caches bytecode as readable by all clients, even if it came from a blob. So a program can read its own bytecode without the right to
    /// read blobs.
    /// </summary>
    public void Share(Cid cid, byte[] bytecode) => Put(cid, bytecode, isBlob: false);

    private Cid Put(Cid cid, ReadOnlySpan<byte> bytecode, bool isBlob)
    {
        lock (_lock)
        {
            var entry = _entries.TryGet(cid, out var known) ? (known.Bytecode, known.IsBlob && isBlob) : (bytecode.ToArray(), isBlob);
            _entries.Set(cid, entry, (long)bytecode.Length + Limits.BytecodeOverheadBytes);
        }

        return cid;
    }

    public bool TryGet(Cid cid, bool readsBlobs, [NotNullWhen(true)] out byte[]? bytecode)
    {
        lock (_lock)
        {
            bytecode = _entries.TryGet(cid, out var entry) && (readsBlobs || !entry.IsBlob) ? entry.Bytecode : null;
            return bytecode is not null;
        }
    }

    /// <summary>Compiles bytecode for the default engine, and checks that it is a program: a module that exports <c>_start</c>.</summary>
    /// <exception cref="WetwareException">The bytecode is invalid, or is not a program.</exception>
    public async Task<IModule> LoadProgramAsync(Cid cid, byte[] bytecode, PeerId account, CancellationToken cancellationToken)
    {
        var module = await Compiler.CompileAsync(cid, bytecode, "", account, cancellationToken).ConfigureAwait(false);
        _ = EntryPoint.Of(module, "", []);
        return module;
    }

    /// <summary>
    /// Compiles cached bytecode or a blob in the background, one module at a time. A failure is reported only when the program is started.
    /// </summary>
    public void Prepare(Cid cid)
    {
        lock (_lock)
        {
            if (_preparing.Count < Limits.PreparationsMax && _preparing.Add(cid))
            {
                _prepared = PrepareAsync(cid, _prepared);
            }
        }
    }

    private async Task PrepareAsync(Cid cid, Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        try
        {
            var bytecode = await FindAsync(cid, readsBlobs: true, CancellationToken.None).ConfigureAwait(false);
            await Compiler.PrepareAsync(cid, bytecode).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                Invariant.Check(_preparing.Remove(cid));
            }
        }
    }
}
