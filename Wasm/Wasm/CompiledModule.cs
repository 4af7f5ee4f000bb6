using System.Runtime.CompilerServices;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Compile;
using Wetware.Wasm.Legacy;
using Wetware.Wasm.Runtime;
using Wetware.Wasm.Validation;

namespace Wetware.Wasm;

/// <summary>
/// A compiled module. All its instances share the code. Immutable and safe for concurrent use. The code is unloaded some time after the
/// last reference to the module and its instances is gone.
/// </summary>
public sealed class CompiledModule : IModule
{
    private readonly ModuleCode _code;
    private readonly Lazy<MemoryImage?> _image;

    private CompiledModule(ModuleDefinition definition, ModuleCode code, CompileOptions options)
    {
        Definition = definition;
        _code = code;
        Options = options;
        _image = new Lazy<MemoryImage?>(() => options.UsesImages ? MemoryImage.Of(definition) : null);
        GuestTrace.Register(code.Type, this);
    }

    /// <summary>The options of the compilation.</summary>
    internal CompileOptions Options { get; }

    /// <summary>The imports that an instance needs, in order: module, name, kind.</summary>
    internal IEnumerable<(string Module, string Name, ExternKind Kind)> Imports =>
        Definition.Imports.Select(static import => (import.Module, import.Name, import.Kind));

    /// <summary>The exports of an instance, in order.</summary>
    internal IEnumerable<(string Name, ExternKind Kind)> Exports => Definition.Exports.Select(static export => (export.Name, export.Kind));

    /// <summary>Functions that are too large for the JIT to optimise. They work, but are several times slower.</summary>
    internal IReadOnlyList<string> UnoptimisedFunctions => _code.Unoptimised.ConvertAll(NameOf);

    /// <summary>The estimated memory of the loaded module in bytes, including its code.</summary>
    internal long SizeBytes { get; private init; }

    long IModule.SizeBytes => SizeBytes;

    IEnumerable<(string Module, string Name, ExternKind Kind)> IModule.Imports => Imports;

    internal ModuleDefinition Definition { get; }

    internal ModuleCode Code => _code;

    /// <summary>
    /// The initial content of the memory, which instances map copy-on-write. It is created when the first instance needs it.
    /// </summary>
    internal MemoryImage? Image => _image.Value;

    /// <summary>Decodes, validates and compiles a module.</summary>
    /// <param name="bytes">The module. The bytes must not change as long as the result exists.</param>
    /// <param name="options">How to compile.</param>
    /// <exception cref="ModuleException">The module is refused.</exception>
    internal static CompiledModule Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options = null)
    {
        options ??= CompileOptions.Default;
        options.Limits.Validate();
        var deadline = new Deadline(options.Limits.CompileTimeMax, options.Cancellation);
        var limits = options.Limits with { Version3 = options.Version3 };
        var definition = Read(ref bytes, limits, deadline);
        var code = ModuleCompiler.Compile(definition, options, deadline);

        // Machine code is about four times the size of WebAssembly code, and the emitter's metadata is about as large as the machine code.
        var size = Math.Max(bytes.Length * 9L, code.IlBytes * 3);
        return new CompiledModule(definition, code, options) { SizeBytes = size + (definition.Functions.Count * 1024L) };
    }

    /// <summary>Decodes and validates a module without compiling it, and returns the types of its exported functions.</summary>
    /// <exception cref="ModuleException">The module is refused.</exception>
    public static IReadOnlyDictionary<string, FunctionType> Validate(ReadOnlyMemory<byte> bytes, ModuleLimits? limits = null)
    {
        limits ??= ModuleLimits.Default;
        limits.Validate();
        var definition = Read(ref bytes, limits, new Deadline(limits.CompileTimeMax));
        return definition
            .Exports.Where(static export => export.Kind == ExternKind.Function)
            .ToDictionary(static export => export.Name, export => definition.TypeOf(export.Index), StringComparer.Ordinal);
    }

    /// <summary>Makes the JIT compile the functions now, instead of at their first calls. Instances can run meanwhile.</summary>
    /// <exception cref="ModuleException">
    /// The compilation takes longer than <see cref="ModuleLimits.CompileTimeMax"/>. The module still works.
    /// </exception>
    internal void Prepare()
    {
        var deadline = new Deadline(Options.Limits.CompileTimeMax);
        foreach (var method in _code.Type.GetMethods().Where(static method => method.IsStatic))
        {
            deadline.Check(0);
            RuntimeHelpers.PrepareMethod(method.MethodHandle);
        }
    }

    /// <inheritdoc cref="IModule.TypeOf"/>
    internal FunctionType? TypeOf(string export) =>
        Definition
            .Exports.Where(each => each.Name == export && each.Kind == ExternKind.Function)
            .Select(each => Definition.TypeOf(each.Index))
            .FirstOrDefault();

    /// <inheritdoc cref="IModule.Instantiate"/>
    internal IInstance Instantiate(Store store, Imports imports) => Instance.Create(store, this, imports);

    IInstance IModule.Instantiate(Store store, Imports imports) => Instantiate(store, imports);

    FunctionType? IModule.TypeOf(string export) => TypeOf(export);

    internal string NameOf(int function) => Definition.NameOf(function);

    internal int OffsetOf(int function) =>
        function >= Definition.ImportedFunctions ? Definition.Origin(Definition.Bodies[function - Definition.ImportedFunctions].Offset) : 0;

    /// <summary>
    /// Decodes and validates. If the module uses legacy exception handling (try, catch), replaces the bytes by their translation to
    /// try_table, and starts again.
    /// </summary>
    private static ModuleDefinition Read(ref ReadOnlyMemory<byte> bytes, ModuleLimits limits, Deadline deadline)
    {
        var definition = ModuleDecoder.Decode(bytes, limits);
        try
        {
            ModuleValidator.Validate(definition, limits, deadline);
            return definition;
        }
        catch (ModuleException refused) when (limits.Version3 && refused.Reason == InstructionReader.LegacyTry)
        {
            var final = LegacyExceptions.Translate(bytes, deadline);
            bytes = final.ToArray();
            return ReadTranslated(bytes, final.Origins(), limits, deadline);
        }
    }

    private static ModuleDefinition ReadTranslated(
        ReadOnlyMemory<byte> bytes,
        Func<int, int> origin,
        ModuleLimits limits,
        Deadline deadline
    )
    {
        try
        {
            var definition = ModuleDecoder.Decode(bytes, limits);
            definition.Origin = origin;
            ModuleValidator.Validate(definition, limits, deadline);
            return definition;
        }
        catch (ModuleException refused)
        {
            throw new ModuleException(refused.Fault, origin((int)refused.Offset), refused.Reason);
        }
    }
}
