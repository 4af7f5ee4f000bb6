using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Chooses the WebAssembly engine for a program, compiles the program, and caches the result. No engine is loaded before the first
/// compilation. Safe for concurrent use.
/// </summary>
internal sealed class ProgramCompiler
{
    private readonly CompileQueue _queue = new(TimeSpan.FromSeconds(Limits.ShortCompileSeconds));
    private readonly IEngine[] _engines;
    private readonly Lazy<IEngine> _default;
    private readonly ModuleCache _modules;
    private readonly CompileOptions _options;
    private readonly ProcessorShares? _shares;

    /// <exception cref="WetwareOptionsException">The options name an unknown engine.</exception>
    public ProgramCompiler(ProcessOptions options, ILogger logger, ProcessorShares? shares = null)
    {
        _shares = shares;
        _engines = [.. options.Engines, new ManagedEngine()];
        var named = options.Engine.Length == 0 ? null : Find(options.Engine) ?? throw new WetwareOptionsException(Unknown(options.Engine));
        _default = new Lazy<IEngine>(() => named ?? FirstThatLoads(logger));
        _options = Options(options, logger);
        _modules = new ModuleCache(options.CompiledBytesMax, _options);
    }

    private static CompileOptions Options(ProcessOptions options, ILogger logger) =>
        new()
        {
            Limits = new() { CompileTimeMax = options.CompileTimeMax, CompileBytesMax = options.CompileBytesMax },
            ExpectedInstances = options.CountMax,
            Fuel = options.FuelMax > 0,
            Version3 = options.WasmVersion >= 3,
            Cache =
                options.CodeBytesMax > 0 && (options.CodeFolder.Length > 0 ? options.CodeFolder : UserFolder()) is { } folder
                    ? new CodeCache(folder, options.CodeBytesMax, trouble => Log.CodeNotCached(logger, trouble))
                    : null,
        };

    /// <exception cref="WetwareException">The engine or the bytecode is refused, or the compiler takes too long.</exception>
    public async Task<IModule> CompileAsync(
        Cid cid,
        byte[] bytecode,
        string engineName,
        PeerId account,
        CancellationToken cancellationToken
    )
    {
        var engine = Choose(engineName);
        var id = cid.ToString();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            limit.CancelAfter(TimeSpan.FromSeconds(Limits.CompileSecondsMax));
            return _modules.Find(engine, id)
                ?? await _queue.RunAsync(account, stop => Compile(engine, id, bytecode, account, stop), limit.Token).ConfigureAwait(false);
        }
        catch (ModuleException refused)
        {
            throw Rejected(engine, refused);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"the node has not compiled {id} within {Limits.CompileSecondsMax} s; try again later"
            );
        }
    }

    /// <summary>Compiles for the default engine on this thread, in a process with only one program.</summary>
    /// <exception cref="WetwareException">The engine or the bytecode is refused.</exception>
    public IModule CompileAlone(byte[] bytecode, CancellationToken cancellationToken)
    {
        var engine = Choose("");
        try
        {
            return engine.Compile(bytecode, _options with { Tiered = true, Cancellation = cancellationToken });
        }
        catch (ModuleException refused)
        {
            throw Rejected(engine, refused);
        }
    }

    /// <summary>
    /// Compiles a module for the default engine in advance. This bypasses the queue of compilations, so no account waits for it.
    /// </summary>
    public Task PrepareAsync(Cid cid, byte[] bytecode) =>
        Task.Factory.StartNew(
            () =>
            {
                using var thread = _shares?.Enter(PeerId.None);
                (_modules.Get(_default.Value, cid.ToString(), bytecode) as CompiledModule)?.Prepare();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    /// <summary>The default folder for cached machine code; null for a user without a home folder.</summary>
    private static string? UserFolder()
    {
        var caches =
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } given ? given
            : OperatingSystem.IsWindows() ? Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        return Path.IsPathRooted(caches) ? Path.Combine(caches, "wetware") : null;
    }

    private WetwareException Rejected(IEngine engine, ModuleException refused) =>
        new(FailureReason.Invalid, $"the module was rejected: {ProcessEnd.Printable(refused.Message)}{Advice(engine, refused)}");

    private string Advice(IEngine engine, ModuleException refused)
    {
        // The managed engine reports an atomic instruction only as the illegal opcode fe, which is the prefix of all of them.
        if (Says("threads") || Says("illegal opcode fe"))
        {
            return "; no engine has threads: build it without shared memories and atomics";
        }

        var mayBeNewer =
            engine is ManagedEngine
                ? refused is { Fault: ModuleFault.Malformed, Offset: > sizeof(long) } && !Says("unexpected end")
                : refused.Fault == ModuleFault.Invalid;
        return !mayBeNewer ? ""
            : !_options.Version3 ? "; if it uses WebAssembly 3.0, it needs --processes-wasm-version 3 (option Processes.WasmVersion)"
            : engine is ManagedEngine ? "; if it uses memory64, typed references, GC or relaxed SIMD, it needs --engine wasmtime"
            : "";

        bool Says(string words) => refused.Reason.Contains(words, StringComparison.Ordinal);
    }

    private IEngine Choose(string name)
    {
        var engine = name.Length == 0 ? _default.Value : Find(name) ?? throw new WetwareException(FailureReason.Invalid, Unknown(name));
        return engine.Load() is { } reason
            ? throw new WetwareException(FailureReason.Invalid, $"the engine {engine.Name} cannot run here: {reason}")
            : engine;
    }

    private IModule Compile(IEngine engine, string id, byte[] bytecode, PeerId account, CancellationToken stop)
    {
        using var thread = _shares?.Enter(account);
        return _modules.Get(engine, id, bytecode, stop);
    }

    private IEngine FirstThatLoads(ILogger logger)
    {
        Invariant.Check(_engines[^1] is ManagedEngine);
        foreach (var engine in _engines)
        {
            if (engine.Load() is not { } reason)
            {
                return engine;
            }

            Log.EngineUnavailable(logger, engine.Name, reason);
        }

        return _engines[^1];
    }

    private IEngine? Find(string name) => Array.Find(_engines, engine => engine.Name == name);

    private string Unknown(string name) =>
        $"there is no engine '{name}'; use {string.Join(" or ", _engines.Select(static engine => engine.Name))}";
}
