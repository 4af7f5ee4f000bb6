using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasm.Legacy;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>Compiles modules or components, or takes their code from a cache.</summary>
internal sealed class Compiler(Compiler.Loader compile, Compiler.Loader deserialize, Compiler.Saver serialize, Action<nint> delete)
{
    public delegate nint Loader(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint compiled);

    public delegate nint Saver(nint compiled, out Vector code);

    public static Compiler Modules { get; } = new(CompileWithChecks, ModuleApi.Deserialize, ModuleApi.Serialize, ModuleApi.Delete);

    public static Compiler Components { get; } =
        new(ComponentApi.Compile, ComponentApi.Deserialize, ComponentApi.Serialize, ComponentApi.Delete);

    /// <summary>Returns the native compiled module or component, from the cache if possible. The caller must delete it.</summary>
    public nint Compile(ReadOnlySpan<byte> bytes, EngineSettings settings, CompileOptions options, bool isInProcess)
    {
        var (cache, platform) = (options.Cache, RuntimeInformation.RuntimeIdentifier);
        var key = cache is null
            ? ""
            : CodeCache.Key(
                bytes,
                $"wasmtime+stops {Library.Version} {platform} {settings.Fuel} {settings.Version3} {settings.UsesImages}"
            );

        // Wasmtime rejects cached code that was compiled for a processor with other features. The module is then compiled again and
        // replaces that code.
        if (
            cache?.Read(key) is { IsEmpty: false } kept
            && Faults.Message(deserialize(settings.Engine, kept.Span, kept.Length, out var compiled)) is null
        )
        {
            return compiled;
        }

        var code = isInProcess ? Translate(bytes, settings) : CompilerProcess.Translate(bytes, settings, options);
        if (Faults.Message(deserialize(settings.Engine, code, code.Length, out compiled)) is { } refusal)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, refusal);
        }

        Invariant.Check(compiled != 0);
        cache?.Write(key, code);
        return compiled;
    }

    /// <summary>Compiles in this process, and returns the serialised code.</summary>
    public byte[] Translate(ReadOnlySpan<byte> bytes, EngineSettings settings)
    {
        var refusal = Faults.Message(compile(settings.Engine, bytes, bytes.Length, out var compiled));
        if (settings.Version3 && refusal?.Contains("legacy_exceptions", StringComparison.Ordinal) == true)
        {
            var final = LegacyExceptions.Translate(bytes.ToArray()).ToArray();
            refusal = Faults.Message(compile(settings.Engine, final, final.Length, out compiled)) is { } fault
                ? $"after the translation of its legacy exceptions: {fault}"
                : null;
        }

        if (refusal is not null)
        {
            throw new ModuleException(ModuleFault.Invalid, refusal);
        }

        using var owned = new Owned(compiled, delete);
        return Serialize(compiled);
    }

    public byte[] Serialize(nint compiled)
    {
        Faults.ThrowIfUnlinked(serialize(compiled, out var code));
        var copy = code.Bytes.ToArray();
        ModuleApi.DeleteBytes(ref code);
        return copy;
    }

    /// <summary>Loads compiled code into an engine with another stack size. The caller owns the result.</summary>
    public nint Copy(nint compiled, EngineSettings settings)
    {
        Faults.ThrowIfUnlinked(serialize(compiled, out var code));
        var error = deserialize(settings.Engine, code.Bytes, code.Count, out var copy);
        ModuleApi.DeleteBytes(ref code);
        Faults.ThrowIfUnlinked(error);
        return copy;
    }

    private static nint CompileWithChecks(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint compiled)
    {
        compiled = 0;
        if (ModuleApi.Validate(engine, bytes, count) is var error and not 0)
        {
            return error;
        }

        var module = StopChecks.Add(bytes.ToArray()).ToArray();
        return ModuleApi.Compile(engine, module, module.Length, out compiled);
    }
}
