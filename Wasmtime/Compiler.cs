using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>Compiles modules or components, or takes their code from a cache.</summary>
internal sealed class Compiler(Compiler.Loader compile, Compiler.Loader deserialize, Compiler.Saver serialize)
{
    public delegate nint Loader(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint compiled);

    public delegate nint Saver(nint compiled, out Vector code);

    public static Compiler Modules { get; } = new(ModuleApi.Compile, ModuleApi.Deserialize, ModuleApi.Serialize);

    public static Compiler Components { get; } = new(ComponentApi.Compile, ComponentApi.Deserialize, ComponentApi.Serialize);

    /// <summary>The caller owns the result.</summary>
    public nint Compile(ReadOnlySpan<byte> bytes, EngineSettings settings, CodeCache? cache)
    {
        var key = cache is null
            ? ""
            : CodeCache.Key(
                bytes,
                $"wasmtime {Library.Version} {RuntimeInformation.RuntimeIdentifier} {settings.Fuel} {settings.Version3}"
            );

        // The library refuses code for a processor with other features. That code is then replaced.
        if (
            cache?.Read(key) is { IsEmpty: false } kept
            && Faults.Message(deserialize(settings.Engine, kept.Span, kept.Length, out var compiled)) is null
        )
        {
            return compiled;
        }

        if (Faults.Message(compile(settings.Engine, bytes, bytes.Length, out compiled)) is { } refusal)
        {
            throw new ModuleException(ModuleFault.Invalid, refusal);
        }

        Invariant.Check(compiled != 0);
        if (cache is not null && Faults.Message(serialize(compiled, out var code)) is null)
        {
            cache.Write(key, code.Bytes);
            ModuleApi.DeleteBytes(ref code);
        }

        return compiled;
    }

    /// <summary>Loads compiled code into an engine with another size of stack. The caller owns the result.</summary>
    public nint Copy(nint compiled, EngineSettings settings)
    {
        Faults.ThrowIfUnlinked(serialize(compiled, out var code));
        var error = deserialize(settings.Engine, code.Bytes, code.Count, out var copy);
        ModuleApi.DeleteBytes(ref code);
        Faults.ThrowIfUnlinked(error);
        return copy;
    }
}
