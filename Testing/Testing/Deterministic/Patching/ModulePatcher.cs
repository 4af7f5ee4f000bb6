using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;
using static Mono.Cecil.Cil.Instruction;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Inserts the calls of hooks into one module. Handlers run with hooks switched off, so they can use the whole runtime.</summary>
internal sealed class ModulePatcher
{
    private const string NativePrefix = "SystemNative_";
    private const string Flag = "IsSimulated";
    private const FieldAttributes Global = FieldAttributes.Public | FieldAttributes.Static;

    /// <summary>The private members of the core library that handlers use.</summary>
    private static readonly (string Type, string Member)[] s_used =
    [
        ("System.Runtime.CompilerServices.Continuation", "Next"),
        ("System.Runtime.CompilerServices.Continuation", "TryGetExecutionContext"),
        ("System.Threading.Thread", "_startHelper"),
        ("System.Threading.Thread", "_executionContext"),
        ("System.Threading.Thread/StartHelper", "_start"),
        ("System.Threading.Thread/StartHelper", "_startArg"),
        ("System.Threading.ExecutionContext", "get_IsDefault"),
        ("System.Threading.Lock", "_owningThreadId"),
        ("System.Threading.Tasks.Task", "m_stateObject"),
        ("System.Threading.Tasks.Task", PoolCapture.ExecuteName),
    ];

    private readonly ModuleDefinition _module;
    private readonly Dictionary<string, Hook> _hooks;
    private readonly TypeReference _holder;

    public ModulePatcher(ModuleDefinition module, Hook[] hooks)
    {
        _module = module;
        _hooks = hooks.ToDictionary(static hook => hook.Target);
        var core = AssemblyNameReference.Parse(typeof(object).Assembly.FullName);
        if (module.Assembly.Name.Name == core.Name)
        {
            Array.ForEach(s_used, used => Require(used.Type, used.Member));
            _holder = AddHolder();
            FixHashSeed("System.Marvin", "GenerateSeed");
            FixHashSeed("System.HashCode", "GenerateGlobalSeed");
        }
        else
        {
            module.AssemblyReferences.Add(core);
            _holder = new("", Hook.Holder, module, core);
        }
    }

    private TypeSystem Types => _module.TypeSystem;

    public static PlatformNotSupportedException Unknown(string target) =>
        new($"the cluster simulator does not know .NET {Environment.Version}: {target} is missing or has changed; update Wetware.Testing");

    /// <summary>Patches the module, and returns the hook targets that were found in it.</summary>
    /// <param name="isForeign">
    /// Whether it is a module of the user or of a package, whose calls of native functions are only recorded, and not simulated.
    /// </param>
    public List<string> Patch(bool isForeign)
    {
        var found = new List<string>();
        var owners = _hooks.Keys.Select(static target => target.Split("::")[0]).ToHashSet();
        foreach (var type in _module.GetTypes())
        {
            var isOwner = !isForeign && owners.Contains(type.Name);
            foreach (var method in type.Methods.Where(method => method.IsPInvokeImpl || (isOwner && method.HasBody)).ToArray())
            {
                var target = NameOf(method);
                var hook = _hooks.GetValueOrDefault(isForeign ? Hook.AnyImport : target)
                    ?? _hooks.GetValueOrDefault($"{type.Name}::{method.Name}(*)");
                if (hook is not null)
                {
                    Intercept(method, hook, target);
                    found.Add(hook.Target);
                }
            }
        }

        return found;
    }

    /// <summary>Inserts a hook wherever the module discards a task without awaiting it.</summary>
    public void WatchDiscardedTasks()
    {
        var note = AddRelay("DiscardedTask", Hook.DiscardedTask);
        foreach (var method in _module.GetTypes().SelectMany(static type => type.Methods).Where(static method => method.HasBody))
        {
            var drops = method.Body.Instructions.Where(static one => CallResults.IsDiscardedTask(one.Previous, one)).ToList();
            if (drops.Count == 0)
            {
                continue;
            }

            method.Body.SimplifyMacros();
            foreach (var drop in drops)
            {
                var line = method.DebugInformation.SequencePoints.LastOrDefault(point => !point.IsHidden && point.Offset <= drop.Offset);
                var site = new Site(
                    "",
                    Site.MethodName(method.DeclaringType.FullName, method.Name),
                    line?.Document.Url,
                    line?.StartLine ?? 0
                );
                drop.OpCode = OpCodes.Ldstr;
                drop.Operand = site.Place;
            }

            drops.ForEach(drop => method.Body.GetILProcessor().InsertAfter(drop, Create(OpCodes.Call, note)));
        }
    }

    /// <summary>Inserts hooks into the loops that may poll an assertion.</summary>
    public void WatchPollingLoops()
    {
        var failed = AddRelay("AttemptFailed", Hook.AttemptFailed);
        var passed = AddRelay("AttemptPassed", Hook.AttemptPassed);
        foreach (var method in _module.GetTypes().SelectMany(static type => type.Methods).Where(static method => method.HasBody))
        {
            PollingLoops.Instrument(method, () => Create(OpCodes.Call, failed), () => Create(OpCodes.Call, passed));
        }
    }

    /// <summary>Inserts hooks at the start and the end of the static constructor of each type that has static state.</summary>
    public void WatchStaticConstructors()
    {
        var begins = AddRelay("ConstructorBegins", Hook.ConstructorBegins);
        var ends = AddRelay("ConstructorEnds", Hook.ConstructorEnds);
        var core = Types.CoreLibrary;
        var handle = new TypeReference(nameof(System), nameof(RuntimeTypeHandle), _module, core, valueType: true);
        foreach (var type in _module.GetTypes().Where(ModuleWeaver.EnsureStaticConstructor))
        {
            TypeReference own = type.HasGenericParameters ? type.MakeGenericInstanceType([.. type.GenericParameters]) : type;
            var body = type.GetStaticConstructor().Body;
            var code = body.GetILProcessor();
            body.SimplifyMacros();

            // Turn each return into a nop, and put the hook's call and a new return after it. A call inserted before the return would be
            // skipped by branches that jump to that return.
            foreach (var exit in body.Instructions.Where(static one => one.OpCode == OpCodes.Ret).ToList())
            {
                exit.OpCode = OpCodes.Nop;
                Array.ForEach([Create(OpCodes.Ret), .. Show(own, ends).Reverse()], one => code.InsertAfter(exit, one));
            }

            var first = body.Instructions[0];
            Show(own, begins).ToList().ForEach(one => code.InsertBefore(first, one));
        }

        IEnumerable<Instruction> Show(TypeReference type, MethodDefinition relay) =>
            [Create(OpCodes.Ldtoken, type), Create(OpCodes.Box, handle), Create(OpCodes.Call, relay)];
    }

    private static string NameOf(MethodDefinition method)
    {
        if (method.PInvokeInfo is { } import)
        {
            return import.EntryPoint.StartsWith(NativePrefix, StringComparison.Ordinal)
                ? import.EntryPoint[NativePrefix.Length..]
                : $"{import.Module.Name}.{import.EntryPoint}";
        }

        return $"{method.DeclaringType.Name}::{method.Name}({string.Join(',', method.Parameters.Select(static one => one.ParameterType.Name))})";
    }

    private static bool IsNumber(TypeReference type) => type.IsPrimitive || type.IsPointer || (type.IsValueType && type.Resolve().IsEnum);

    private static OpCode ConversionTo(TypeReference type) =>
        type.MetadataType switch
        {
            MetadataType.Int64 or MetadataType.UInt64 => OpCodes.Conv_I8,
            MetadataType.IntPtr or MetadataType.UIntPtr or MetadataType.Pointer => OpCodes.Conv_I,
            MetadataType.Object => OpCodes.Nop,
            _ => OpCodes.Conv_I4,
        };

    /// <summary>
    /// Moves a P/Invoke declaration to a new method. The original method gets a body that calls the new one, so that a hook can be inserted
    /// into that body.
    /// </summary>
    private static void Wrap(MethodDefinition import)
    {
        var real = new MethodDefinition(import.Name + "$real", import.Attributes, import.ReturnType)
        {
            PInvokeInfo = import.PInvokeInfo,
            ImplAttributes = import.ImplAttributes,
        };
        real.MethodReturnType.Attributes = import.MethodReturnType.Attributes;
        real.MethodReturnType.MarshalInfo = import.MethodReturnType.MarshalInfo;
        import.CustomAttributes.ToList().ForEach(real.CustomAttributes.Add);
        import.CustomAttributes.Clear();
        import.DeclaringType.Methods.Add(real);
        import.PInvokeInfo = null;
        import.IsPInvokeImpl = false;
        import.ImplAttributes = MethodImplAttributes.IL;
        import.Body = new(import);
        var code = import.Body.GetILProcessor();
        foreach (var parameter in import.Parameters)
        {
            real.Parameters.Add(new(parameter.Name, parameter.Attributes, parameter.ParameterType) { MarshalInfo = parameter.MarshalInfo });
            code.Emit(OpCodes.Ldarg, parameter);
        }

        code.Emit(OpCodes.Call, real);
        code.Emit(OpCodes.Ret);
    }

    /// <summary>Adds a method that only passes its arguments, all of type <c>object</c>, to a hook's handler.</summary>
    private MethodDefinition AddRelay(string name, string target)
    {
        var relay = new MethodDefinition("Note", MethodAttributes.Assembly | MethodAttributes.Static, Types.Void);
        Array.ForEach(_hooks[target].Handler.GetParameters(), _ => relay.Parameters.Add(new(Types.Object)));
        relay.Body.GetILProcessor().Emit(OpCodes.Ret);
        Intercept(relay, _hooks[target], target);
        _module.Types.Add(new("", $"<{name}>", TypeAttributes.Abstract | TypeAttributes.Sealed, Types.Object) { Methods = { relay } });
        return relay;
    }

    private void Require(string type, string member)
    {
        if (_module.GetType(type) is not { } found || !found.Fields.Concat<IMemberDefinition>(found.Methods).Any(one => one.Name == member))
        {
            throw Unknown($"{type}.{member}");
        }
    }

    private TypeDefinition AddHolder()
    {
        var holder = new TypeDefinition(
            "",
            Hook.Holder,
            TypeAttributes.Public | TypeAttributes.Abstract | TypeAttributes.Sealed,
            Types.Object
        );
        _module.Types.Add(holder);
        foreach (var target in _hooks.Keys)
        {
            holder.Fields.Add(new(target, Global, Types.IntPtr));
        }

        var flag = new FieldDefinition(Flag, Global, Types.Boolean);
        flag.CustomAttributes.Add(new(_module.GetType(typeof(ThreadStaticAttribute).FullName).Methods.Single()));
        holder.Fields.Add(flag);
        var setter = new MethodDefinition(Hook.Setter, MethodAttributes.Public | MethodAttributes.Static, Types.Void);
        setter.Parameters.Add(new(Types.Boolean));
        holder.Methods.Add(setter);
        var code = setter.Body.GetILProcessor();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Stsfld, flag);
        code.Emit(OpCodes.Ret);
        return holder;
    }

    /// <summary>Makes a method return a constant hash seed. The runtime draws these seeds before a hook can be installed.</summary>
    private void FixHashSeed(string type, string name)
    {
        var method = _module.GetType(type)?.Methods.SingleOrDefault(one => one.Name == name) ?? throw Unknown($"{type}.{name}");
        method.Body = new(method);
        var code = method.Body.GetILProcessor();
        code.Emit(OpCodes.Ldc_I4, 0x5EED);
        code.Emit(ConversionTo(method.ReturnType));
        code.Emit(OpCodes.Ret);
    }

    private FieldReference Field(string name, TypeReference type) =>
        (_holder as TypeDefinition)?.Fields.Single(field => field.Name == name) ?? new FieldReference(name, type, _holder);

    private void Intercept(MethodDefinition method, Hook hook, string name)
    {
        if (method.IsPInvokeImpl)
        {
            Wrap(method);
        }

        var original = method.Body.Instructions[0];
        var pointer = Field(hook.Target, Types.IntPtr);
        var flag = Field(Flag, Types.Boolean);
        var hasResult = hook.Handler.ReturnType != typeof(void);
        var call = new CallSite(hasResult ? Types.Int64 : Types.Void);
        Instruction[] prologue =
        [
            Create(OpCodes.Ldsfld, pointer),
            Create(OpCodes.Brfalse, original),
            Create(OpCodes.Ldsfld, flag),
            Create(OpCodes.Brfalse, original),
            Create(OpCodes.Ldc_I4_0),
            Create(OpCodes.Stsfld, flag),
            .. LoadArguments(method, hook, name, call),
            Create(OpCodes.Ldsfld, pointer),
            Create(OpCodes.Calli, call),
            Create(OpCodes.Ldc_I4_1),
            Create(OpCodes.Stsfld, flag),
            .. hasResult ? ReturnUnlessReal(method) : [],
        ];
        var code = method.Body.GetILProcessor();
        Array.ForEach(prologue, instruction => code.InsertBefore(original, instruction));
    }

    private IEnumerable<Instruction> LoadArguments(MethodDefinition method, Hook hook, string name, CallSite call)
    {
        if (hook.TakesName)
        {
            call.Parameters.Add(new(Types.Object));
            yield return Create(OpCodes.Ldstr, name);
            yield break;
        }

        ParameterDefinition[] given = method.HasThis ? [method.Body.ThisParameter, .. method.Parameters] : [.. method.Parameters];
        foreach (var wanted in hook.Handler.GetParameters())
        {
            var type = StackTypeOf(wanted.ParameterType);
            if (given.ElementAtOrDefault(wanted.Position) is not { } argument || IsNumber(argument.ParameterType) != type.IsPrimitive)
            {
                throw Unknown(name);
            }

            call.Parameters.Add(new(type));
            var actual = argument.ParameterType;
            if (actual.IsByReference || actual.Name is "Span`1" or "ReadOnlySpan`1")
            {
                yield return Create(OpCodes.Ldnull);
                continue;
            }

            yield return Create(OpCodes.Ldarg, argument);
            yield return actual.IsValueType && !type.IsPrimitive ? Create(OpCodes.Box, actual) : Create(ConversionTo(type));
        }
    }

    private TypeReference StackTypeOf(Type type) =>
        type.IsPointer || type == typeof(nint) ? Types.IntPtr
        : type == typeof(long) ? Types.Int64
        : type.IsValueType ? Types.Int32
        : Types.Object;

    /// <summary>
    /// Emits code that returns the handler's result, unless that is <c>Hook.Real</c>. If the target's return type is not a number, it
    /// returns that type's default.
    /// </summary>
    private static IEnumerable<Instruction> ReturnUnlessReal(MethodDefinition method)
    {
        var real = Create(OpCodes.Pop);
        var isNumber = method.ReturnType.MetadataType != MetadataType.Void && IsNumber(method.ReturnType);
        yield return Create(OpCodes.Dup);
        yield return Create(OpCodes.Ldc_I8, Hook.Real);
        yield return Create(OpCodes.Beq, real);
        yield return Create(isNumber ? ConversionTo(method.ReturnType) : OpCodes.Pop);
        if (!isNumber && method.ReturnType.MetadataType != MetadataType.Void)
        {
            var result = new VariableDefinition(method.ReturnType);
            method.Body.Variables.Add(result);
            yield return Create(OpCodes.Ldloca, result);
            yield return Create(OpCodes.Initobj, method.ReturnType);
            yield return Create(OpCodes.Ldloc, result);
        }

        yield return Create(OpCodes.Ret);
        yield return real;
    }
}
