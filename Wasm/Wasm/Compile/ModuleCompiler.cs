using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Runtime;
using Wetware.Wasm.Validation;

namespace Wetware.Wasm.Compile;

/// <summary>Emits a validated module as one type of a new assembly, with a static method for each function.</summary>
internal sealed class ModuleCompiler
{
    // Emitted helper methods fill the table of the functions' code addresses. Each stores at most this many, so that it compiles fast.
    private const int EntriesPerMethod = 500;

    private readonly ModuleDefinition _module;
    private readonly CompileOptions _options;
    private readonly TypeBuilder _type;
    private readonly MethodBuilder[] _methods;
    private readonly JitBudget _budget;
    private readonly List<(MethodBuilder Method, int Offset)> _costly = [];

    private ModuleCompiler(ModuleDefinition module, CompileOptions options)
    {
        _module = module;
        _options = options;
        _budget = new JitBudget(options.Limits.CompileBytesMax);
        _type = StubAssembly
            .NewModule("Wetware.Wasm.Guest", options.Tiered ? AssemblyBuilderAccess.Run : AssemblyBuilderAccess.RunAndCollect)
            .DefineType("Guest", TypeAttributes.Public | TypeAttributes.Sealed | TypeAttributes.Abstract);
        _methods = new MethodBuilder[module.Functions.Count];
        Core.Invariant.Check(_methods.Length == module.ImportedFunctions + module.Bodies.Count);
    }

    public static ModuleCode Compile(ModuleDefinition module, CompileOptions options, Deadline deadline) =>
        new ModuleCompiler(module, options).Run(deadline);

    private ModuleCode Run(Deadline deadline)
    {
        for (var i = _module.ImportedFunctions; i < _methods.Length; i++)
        {
            // Charge each signature to the JIT budget before defining its method, because many functions can share a type with a thousand
            // parameters.
            _budget.Add(1, _module.TypeOf((uint)i).Parameters.Length);
            _budget.Check(0, _module.Bodies[i - _module.ImportedFunctions].Offset);
            _methods[i] = Define(string.Create(CultureInfo.InvariantCulture, $"{GuestTrace.MethodPrefix}{i}"), _module.TypeOf((uint)i));
        }

        var unoptimised = new List<int>();
        var compiler = new FunctionCompiler(_module, _options, _methods, new CatchStubs(_type), _budget, deadline);
        for (var i = 0; i < _module.Bodies.Count; i++)
        {
            deadline.Check(_module.Bodies[i].Offset);
            if (!Function(compiler, i))
            {
                unoptimised.Add(_module.ImportedFunctions + i);
            }
        }

        var references = References();
        var entries = Entries(references);
        var invokers = Invokers([.. references, .. Enumerable.Range(0, _module.ImportedFunctions)]);
        var results = 1;
        foreach (var type in _module.Types)
        {
            results = Math.Max(results, type.Results.Length);
        }

        var code = _type.CreateType();
        CompileCostly(code.Module, deadline);
        return new ModuleCode(code, _methods.Length, results, entries, invokers, unoptimised) { IlBytes = _budget.IlBytes };
    }

    private void CompileCostly(Module home, Deadline deadline)
    {
        foreach (var (method, offset) in _costly)
        {
            deadline.Check(offset);
            try
            {
                RuntimeHelpers.PrepareMethod(home.ResolveMethod(method.MetadataToken)!.MethodHandle);
            }
            catch (Exception refused) when (refused is InvalidProgramException or OutOfMemoryException)
            {
                throw new ModuleException(ModuleFault.LimitExceeded, offset, "a function is too complex for the JIT");
            }
        }
    }

    private MethodBuilder Define(string name, FunctionType type) =>
        _type.DefineMethod(name, MethodAttributes.Static | MethodAttributes.Public, Results.IlType(type), Results.IlParameters(type));

    /// <summary>Emits one function. Returns false if the JIT will not optimise it.</summary>
    private bool Function(FunctionCompiler compiler, int body)
    {
        var index = _module.ImportedFunctions + body;
        var method = _methods[index];
        var frame = FrameEstimate.Bytes(_module.TypeOf((uint)index), _module.Bodies[body]);
        if (frame > FrameEstimate.UncheckedBytesMax)
        {
            // A function's own stack check runs after its frame has been allocated, and this frame could be larger than the spare stack
            // below the guest's limit. So a small wrapper checks the stack first.
            var type = _module.TypeOf((uint)index);
            var inner = Define(string.Create(CultureInfo.InvariantCulture, $"{GuestTrace.LargeMethodPrefix}{index}"), type);

            // The wrapper measures the frame only once, so tiered compilation, which could change the frame's size, is turned off.
            inner.SetImplementationFlags(MethodImplAttributes.NoInlining | MethodImplAttributes.AggressiveOptimization);
            FrameEstimate.EmitCheck(_type, method.GetILGenerator(), type, inner, frame, index, _module.Bodies[body].Offset);
            method = inner;
        }

        var isOptimised = compiler.Compile(body, method, isLarge: frame > FrameEstimate.UncheckedBytesMax);
        if (!_budget.Add(method.GetILGenerator().ILOffset, _module.Bodies[body].Locals.Length) && !_options.Tiered)
        {
            _costly.Add((method, _module.Bodies[body].Offset));
        }

        return isOptimised;
    }

    private List<int> References()
    {
        var references = new SortedSet<int>();
        foreach (var function in _module.DeclaredReferences)
        {
            references.Add((int)function);
        }

        if (_module.Start is { } start)
        {
            references.Add((int)start);
        }

        references.RemoveWhere(function => function < _module.ImportedFunctions);
        Core.Invariant.Check(references.Count == 0 || references.Max < _methods.Length);
        return [.. references];
    }

    private List<string> Entries(List<int> references)
    {
        var names = new List<string>();
        for (var first = 0; first < references.Count; first += EntriesPerMethod)
        {
            var method = _type.DefineMethod(
                "entries" + first.ToString(CultureInfo.InvariantCulture),
                MethodAttributes.Static | MethodAttributes.Public,
                typeof(void),
                [typeof(nint*)]
            );
            var il = method.GetILGenerator();
            for (var i = first; i < Math.Min(first + EntriesPerMethod, references.Count); i++)
            {
                il.Emit(OpCodes.Ldarg_0);
                il.Emit(OpCodes.Ldc_I4, references[i] * sizeof(long));
                il.Emit(OpCodes.Add);
                il.Emit(OpCodes.Ldftn, _methods[references[i]]);
                il.Emit(OpCodes.Stind_I);
            }

            il.Emit(OpCodes.Ret);
            names.Add(method.Name);
        }

        return names;
    }

    private Dictionary<FunctionType, string> Invokers(List<int> references)
    {
        var names = new Dictionary<FunctionType, string>();
        foreach (var function in references)
        {
            var type = _module.TypeOf((uint)function);
            if (!names.ContainsKey(type))
            {
                var name = "invoke" + names.Count.ToString(CultureInfo.InvariantCulture);
                InvokerEmitter.Emit(_type, name, type);
                _budget.Add(1, type.Parameters.Length + type.Results.Length);
                _budget.Check(0, 0);
                names.Add(type, name);
            }
        }

        return names;
    }
}
