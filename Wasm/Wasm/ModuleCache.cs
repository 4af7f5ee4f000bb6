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
    /// Equal identifiers must mean equal bytes. If one caller cancels, the next one that waits compiles the module.
    /// </summary>
    public IModule Get(IEngine engine, string contentId, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(contentId);
        while (true)
        {
            var (node, isNew) = Touch($"{engine.Name}/{contentId}");
            if (isNew)
            {
                return Compile(node, engine, bytes, cancellationToken);
            }

            if (node.Value.Done.Task.WaitAsync(cancellationToken).GetAwaiter().GetResult() is { } module)
            {
                return module;
            }
        }
    }

    /// <summary>Returns a module without waiting; null unless it is compiled and in the cache.</summary>
    public IModule? Find(IEngine engine, string contentId)
    {
        var key = $"{engine.Name}/{contentId}";
        lock (_lock)
        {
            return _entries.ContainsKey(key) ? Touch(key).Node.Value.Module : null;
        }
    }

    private (LinkedListNode<Entry> Node, bool IsNew) Touch(string key)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(key, out var known))
            {
                return (_entries[key] = _byUse.AddFirst(new Entry(key)), true);
            }

            _byUse.Remove(known);
            _byUse.AddFirst(known);
            return (known, false);
        }
    }

    private IModule Compile(LinkedListNode<Entry> node, IEngine engine, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _compilations);
        IModule? module = null;
        try
        {
            return module = engine.Compile(bytes, _options with { Cancellation = cancellationToken });
        }
        finally
        {
            Account(node, module);
            node.Value.Done.SetResult(module);
        }
    }

    private void Account(LinkedListNode<Entry> node, IModule? module)
    {
        lock (_lock)
        {
            Core.Invariant.Check(node.List is not null && node.Value.Module is null);
            node.Value.Module = module;
            _bytes += module?.SizeBytes ?? 0;
            if (module is null)
            {
                Drop(node);
            }

            for (var last = _byUse.Last; _bytes > _bytesMax && last is not null; )
            {
                var before = last.Previous;
                if (last.Value.Module is not null)
                {
                    Drop(last);
                }

                last = before;
            }
        }
    }

    private void Drop(LinkedListNode<Entry> node)
    {
        _byUse.Remove(node);
        _entries.Remove(node.Value.ContentId);
        _bytes -= node.Value.Module?.SizeBytes ?? 0;
        Core.Invariant.Check(_bytes >= 0 && (_entries.Count > 0 || _bytes == 0));
        Core.Invariant.Check(_entries.Count == _byUse.Count);
    }

    private sealed class Entry(string contentId)
    {
        public string ContentId { get; } = contentId;

        /// <summary>Its result is null if the compilation has failed.</summary>
        public TaskCompletionSource<IModule?> Done { get; } = new();

        /// <summary>Invariant: if it is set, its size is included in the sum.</summary>
        public IModule? Module { get; set; }
    }
}
