using System.Security.Cryptography;

namespace Wetware.Wasm;

/// <summary>
/// Caches compiled modules by content. The same bytes are compiled once, even if several threads request them at the same time. When the
/// budget is exceeded, the least recently used modules are removed; an instance keeps its own module alive. Safe for concurrent use.
/// </summary>
public sealed class ModuleCache
{
    private readonly long _bytesMax;
    private readonly CompileOptions _options;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedListNode<Entry>> _entries = new(StringComparer.Ordinal);
    private readonly LinkedList<Entry> _byUse = [];
    private long _bytes;
    private long _compilations;

    /// <param name="bytesMax">The limit for the sum of <see cref="IModule.SizeBytes"/> in the cache.</param>
    /// <param name="options">How modules are compiled.</param>
    public ModuleCache(long bytesMax, CompileOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytesMax);
        _bytesMax = bytesMax;
        _options = options ?? CompileOptions.Default;
    }

    /// <summary>The size of the cached modules in bytes.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock)
            {
                return _bytes;
            }
        }
    }

    /// <summary>The number of compilations so far.</summary>
    public long Compilations => Volatile.Read(ref _compilations);

    /// <summary>
    /// Returns the compiled module for these bytes, identified by their SHA-256. The bytes must not change as long as the module exists.
    /// </summary>
    /// <exception cref="ModuleException">The module was rejected. Rejections are not cached.</exception>
    public IModule Get(IEngine engine, ReadOnlyMemory<byte> bytes) => Get(engine, Convert.ToHexString(SHA256.HashData(bytes.Span)), bytes);

    /// <summary>
    /// Like <see cref="Get(IEngine, ReadOnlyMemory{byte})"/>, for a caller that already has an identifier of the content, such as a CID.
    /// Equal
    /// identifiers must mean equal bytes.
    /// </summary>
    public IModule Get(IEngine engine, string contentId, ReadOnlyMemory<byte> bytes)
    {
        ArgumentNullException.ThrowIfNull(contentId);
        contentId = $"{engine.Name}/{contentId}";
        LinkedListNode<Entry> node;
        lock (_lock)
        {
            if (_entries.TryGetValue(contentId, out var known))
            {
                _byUse.Remove(known);
                _byUse.AddFirst(known);
                node = known;
            }
            else
            {
                node = _byUse.AddFirst(new Entry(contentId, new Lazy<IModule>(() => Compile(engine, bytes))));
                _entries.Add(contentId, node);
            }
        }

        try
        {
            var module = node.Value.Module.Value;
            Account(node);
            return module;
        }
        catch
        {
            Forget(node);
            throw;
        }
    }

    /// <summary>Whether a module is compiled and in the cache, so that getting it does not wait.</summary>
    public bool Contains(IEngine engine, string contentId)
    {
        lock (_lock)
        {
            return _entries.TryGetValue($"{engine.Name}/{contentId}", out var known) && known.Value.IsCounted;
        }
    }

    private IModule Compile(IEngine engine, ReadOnlyMemory<byte> bytes)
    {
        Interlocked.Increment(ref _compilations);
        return engine.Compile(bytes, _options);
    }

    private void Account(LinkedListNode<Entry> node)
    {
        lock (_lock)
        {
            if (!node.Value.IsCounted && node.List is not null)
            {
                node.Value.IsCounted = true;
                _bytes += node.Value.Module.Value.SizeBytes;
            }

            for (var last = _byUse.Last; _bytes > _bytesMax && last is not null; )
            {
                var before = last.Previous;
                if (last.Value.IsCounted)
                {
                    Drop(last);
                }

                last = before;
            }
        }
    }

    private void Forget(LinkedListNode<Entry> node)
    {
        lock (_lock)
        {
            if (node.List is not null)
            {
                Drop(node);
            }
        }
    }

    private void Drop(LinkedListNode<Entry> node)
    {
        _byUse.Remove(node);
        _entries.Remove(node.Value.ContentId);
        if (node.Value.IsCounted)
        {
            _bytes -= node.Value.Module.Value.SizeBytes;
        }

        Core.Invariant.Check(_bytes >= 0 && (_entries.Count > 0 || _bytes == 0));
        Core.Invariant.Check(_entries.Count == _byUse.Count);
    }

    private sealed class Entry(string contentId, Lazy<IModule> module)
    {
        public string ContentId { get; } = contentId;

        public Lazy<IModule> Module { get; } = module;

        /// <summary>Whether its size is included in the sum. It is known only after the compilation.</summary>
        public bool IsCounted { get; set; }
    }
}
