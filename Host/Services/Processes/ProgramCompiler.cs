using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Loops;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>Chooses the engine of a program, and compiles it once. No engine is loaded before that. Safe for concurrent use.</summary>
internal sealed class ProgramCompiler
{
    // For all nodes of the process, because they share its processors.
    private static readonly SemaphoreSlim s_turns = new(Limits.CompilationsMax);

    private readonly IEngine[] _engines;
    private readonly Lazy<IEngine> _default;
    private readonly ModuleCache _modules;

    /// <exception cref="WetwareOptionsException">The options name an unknown engine.</exception>
    public ProgramCompiler(ProcessOptions options, ILogger logger)
    {
        _engines = [.. options.Engines, new ManagedEngine()];
        var named = options.Engine.Length == 0 ? null : Find(options.Engine) ?? throw new WetwareOptionsException(Unknown(options.Engine));
        _default = new Lazy<IEngine>(() => named ?? FirstThatLoads(logger));
        _modules = new ModuleCache(Heap.Limit(options.CompiledBytesMax, share: 4), Options(options, logger));
    }

    public static CompileOptions Options(ProcessOptions options, ILogger logger) =>
        new()
        {
            Fuel = options.FuelMax > 0,
            Version3 = options.WasmVersion >= 3,
            Cache =
                options.CodeBytesMax > 0 && (options.CodeFolder.Length > 0 ? options.CodeFolder : UserFolder()) is { } folder
                    ? new CodeCache(folder, options.CodeBytesMax, trouble => Log.CodeNotCached(logger, trouble))
                    : null,
        };

    /// <exception cref="WetwareException">The engine or the bytecode is refused, or the compiler takes too long.</exception>
    public async Task<IModule> CompileAsync(Cid cid, byte[] bytecode, string engineName)
    {
        var engine =
            engineName.Length == 0
                ? _default.Value
                : Find(engineName) ?? throw new WetwareException(FailureReason.Invalid, Unknown(engineName));
        if (engine.Load() is { } reason)
        {
            throw new WetwareException(FailureReason.Invalid, $"the engine {engine.Name} cannot run here: {reason}");
        }

        var id = cid.ToString();
        try
        {
            return _modules.Contains(engine, id) ? Get() : await InTurnAsync(Get).ConfigureAwait(false);
        }
        catch (ModuleException refused)
        {
            throw new WetwareException(FailureReason.Invalid, "the module was rejected: " + refused.Message);
        }
        catch (OperationCanceledException)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"the node has not compiled {id} within {Limits.CompileSecondsMax} s; try again later"
            );
        }

        IModule Get() => _modules.Get(engine, id, bytecode);
    }

    private static async Task<IModule> InTurnAsync(Func<IModule> compile)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(Limits.CompileSecondsMax));
        await s_turns.WaitAsync(limit.Token).ConfigureAwait(false);
        Invariant.Check(s_turns.CurrentCount < Limits.CompilationsMax);

        // On a thread of its own, because the few threads of the pool serve the node's connections.
        var compiled = Task.Factory.StartNew(compile, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _ = compiled.ContinueWith(static _ => s_turns.Release(), TaskScheduler.Default);
        return await compiled.WaitAsync(limit.Token).ConfigureAwait(false);
    }

    /// <summary>Null for a user without a home.</summary>
    private static string? UserFolder()
    {
        var caches =
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } given ? given
            : OperatingSystem.IsWindows() ? Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        return Path.IsPathRooted(caches) ? Path.Combine(caches, "wetware") : null;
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
