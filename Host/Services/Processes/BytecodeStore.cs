using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Loops;
using Wetware.Rpc;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A cache of bytecode by content id. When it is full, the least recently used entry is removed. Safe for concurrent use.
/// </summary>
internal sealed class BytecodeStore(ProcessOptions options)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Cid, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = [];
    private readonly ModuleCache _modules = new(Heap.Limit(options.CompiledBytesMax, share: 4));
    private readonly long _bytesMax = Heap.Limit(options.BytecodeBytesMax, share: 8);
    private long _bytes;

    /// <summary>Stores a copy. Returns null if it is larger than the whole cache.</summary>
    public Cid? Put(ReadOnlySpan<byte> bytecode)
    {
        if (bytecode.Length > _bytesMax)
        {
            return null;
        }

        var cid = Cid.Of(bytecode);
        lock (_lock)
        {
            if (!Touch(cid, out _))
            {
                var copy = bytecode.ToArray();
                _entries.Add(cid, _byUse.AddFirst(new Entry(cid, copy)));
                _bytes += copy.Length;
                while (_bytes + ((_entries.Count - 1L) * Limits.BytecodeOverheadBytes) > _bytesMax)
                {
                    var last = _byUse.Last!;
                    _byUse.Remove(last);
                    _entries.Remove(last.Value.Cid);
                    _bytes -= last.Value.Bytecode.Length;
                }

                // The new entry fits in the cache, so others were removed.
                Invariant.Check(_byUse.First?.Value.Cid == cid && _entries.Count == _byUse.Count);
            }
        }

        return cid;
    }

    public bool TryGet(Cid cid, [NotNullWhen(true)] out byte[]? bytecode)
    {
        lock (_lock)
        {
            return Touch(cid, out bytecode);
        }
    }

    private CompiledModule Compile(Cid cid, byte[] bytecode) => _modules.Get(cid.ToString(), bytecode);

    /// <summary>Returns the compiled module of a program. It is compiled once, on another thread.</summary>
    /// <exception cref="RpcException">The bytecode is invalid, or is not a program.</exception>
    public async Task<CompiledModule> LoadProgramAsync(Cid cid, byte[] bytecode)
    {
        try
        {
            var module = await Task.Run(() => Compile(cid, bytecode)).ConfigureAwait(false);
            return module.Exports.Contains(("_start", ExternKind.Function))
                ? module
                : throw new WetwareException(FailureReason.Invalid, "the module is not a program: it does not export a function _start");
        }
        catch (ModuleException refused)
        {
            throw new WetwareException(FailureReason.Invalid, "the module was rejected: " + refused.Message);
        }
    }

    private bool Touch(Cid cid, [NotNullWhen(true)] out byte[]? bytecode)
    {
        bytecode = null;
        if (!_entries.TryGetValue(cid, out var node))
        {
            return false;
        }

        _byUse.Remove(node);
        _byUse.AddFirst(node);
        Invariant.Check(node.Value.Cid == cid);
        bytecode = node.Value.Bytecode;
        return true;
    }

    private sealed record Entry(Cid Cid, byte[] Bytecode);
}
