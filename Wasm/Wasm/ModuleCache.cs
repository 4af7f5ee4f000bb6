using System.Security.Cryptography;
using Wetware.Core;

namespace Wetware.Wasm;

/// <summary>
/// Caches compiled modules by content. The same bytes are compiled once, even if several threads request them at the same time. When the
/// budget is exceeded, the least recently used modules are removed; an instance keeps its own module alive. Safe for concurrent use.
/// </summary>
internal sealed class ModuleCache
{
    private readonly CompileOptions _options;
    private readonly Lock _lock = new();
    private readonly LruCache<string, IModule> _modules;

    // The compilations in progress, by key. A task's result is null if its compilation failed.
    private readonly Dictionary<string, TaskCompletionSource<IModule?>> _compiling = [with(StringComparer.Ordinal)];
    private long _compilations;

    /// <param name="bytesMax">The limit for the sum of <see cref="IModule.SizeBytes"/> in the cache.</param>
    /// <param name="options">How modules are compiled.</param>
    public ModuleCache(long bytesMax, CompileOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytesMax);
        _modules = new(bytesMax);
        _options = options ?? CompileOptions.Default;
    }

    /// <summary>The size of the cached modules in bytes.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock)
            {
                return _modules.Weight;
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
        var key = KeyOf(engine, contentId);
        while (true)
        {
            TaskCompletionSource<IModule?>? other;
            lock (_lock)
            {
                if (_modules.TryGet(key, out var cached))
                {
                    return cached;
                }

                if (!_compiling.TryGetValue(key, out other))
                {
                    _compiling.Add(key, new());
                    break;
                }
            }

            if (other.Task.WaitAsync(cancellationToken).GetAwaiter().GetResult() is { } module)
            {
                return module;
            }
        }

        return Compile(key, engine, bytes, cancellationToken);
    }

    /// <summary>Returns a module without waiting; null unless it is compiled and in the cache.</summary>
    public IModule? Find(IEngine engine, string contentId)
    {
        var key = KeyOf(engine, contentId);
        lock (_lock)
        {
            return _modules.TryGet(key, out var module) ? module : null;
        }
    }

    private static string KeyOf(IEngine engine, string contentId) => $"{engine.Name}/{contentId}";

    private IModule Compile(string key, IEngine engine, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _compilations);
        IModule? module = null;
        try
        {
            return module = engine.Compile(bytes, _options with { Cancellation = cancellationToken });
        }
        finally
        {
            TaskCompletionSource<IModule?>? done;
            lock (_lock)
            {
                _compiling.Remove(key, out done);
                if (module is not null)
                {
                    _modules.Set(key, module, module.SizeBytes);
                }
            }

            done!.SetResult(module);
        }
    }
}
