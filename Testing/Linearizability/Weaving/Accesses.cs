using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>Says which instructions another thread could observe or influence.</summary>
internal static class Accesses
{
    /// <summary>Describes an instruction that loads or stores memory which threads might share; null for any other instruction.</summary>
    public static Access? OfMemory(Instruction instruction, Instruction? previous)
    {
        var code = instruction.OpCode.Code;
        if (instruction.Operand is FieldReference field)
        {
            var isWrite = code is Code.Stfld or Code.Stsfld;
            var isLocal = code == Code.Ldfld && previous?.OpCode.Code is Code.Ldloca or Code.Ldarga;
            return (isWrite || code is Code.Ldfld or Code.Ldsfld) && !isLocal && MayChange(field)
                ? new(
                    $"{(isWrite ? "write" : "read")} {(field.Name.StartsWith("CS$<", StringComparison.Ordinal) ? Site.Closure : Site.Plain(field.Name))}",
                    isWrite,
                    KindOf(Resolve(field.FieldType, field.DeclaringType, null))
                )
                : null;
        }

        var value = code switch
        {
            Code.Ldelem_I4
            or Code.Stelem_I4
            or Code.Ldind_I4
            or Code.Stind_I4
            or Code.Ldelem_I8
            or Code.Stelem_I8
            or Code.Ldind_I8
            or Code.Stind_I8 => MetadataType.Int64,
            Code.Ldelem_Ref or Code.Stelem_Ref or Code.Ldind_Ref or Code.Stind_Ref => MetadataType.Object,
            _ => MetadataType.Void,
        };
        return code switch
        {
            (>= Code.Ldelem_I1 and <= Code.Ldelem_Ref) or Code.Ldelem_Any => new("read element", false, value),
            (>= Code.Stelem_I and <= Code.Stelem_Ref) or Code.Stelem_Any => new("write element", true, value),
            (>= Code.Ldind_I1 and <= Code.Ldind_Ref) or Code.Ldobj => new("read", false, value),
            (>= Code.Stind_Ref and <= Code.Stind_R8) or Code.Stind_I or Code.Stobj or Code.Cpblk or Code.Initblk => new(
                "write",
                true,
                value
            ),
            Code.Initobj when IsSharedAddress(previous) => new("clear", true, value),
            _ => null,
        };
    }

    /// <summary>Describes a call of the base library that synchronizes, or that may touch shared memory; null for any other call.</summary>
    public static Access? OfCall(MethodReference callee, Instruction? previous)
    {
        var (type, space) = (callee.DeclaringType, HookTable.NamespaceOf(callee.DeclaringType));
        var isShared = (space, type.Name) switch
        {
            _ when type.IsArray => true,
            ("Microsoft.FSharp.Core", "FSharpRef`1") => callee.Name != ".ctor",
            ("System.Timers" or "System.Threading", "Timer" or "PeriodicTimer") or ("System.Net.Http", "HttpClient") => true,
            ("System.Threading", "CancellationTokenSource") when callee is { Name: ".ctor", HasParameters: true } => true,
            (
                _,
                "ExecutionContext"
                    or "SynchronizationContext"
                    or "EqualityComparer`1"
                    or "IEqualityComparer`1"
                    or "Comparer`1"
                    or "KeyValuePair`2"
            ) => false,
            _ when callee.Name
                    is ".ctor"
                        or "GetAwaiter"
                        or "ConfigureAwait"
                        or "FromResult"
                        or "get_CompletedTask"
                        or "get_Task"
                        or "get_Length"
                        or "Empty" => false,
            ("System.Runtime.CompilerServices", _) => callee.Name
                is "get_IsCompleted"
                    or "SetResult"
                    or "SetException"
                    or "ReadUnaligned"
                    or "WriteUnaligned"
                || type.Name == "ConditionalWeakTable`2",
            ("System", "Array" or "Buffer" or "MemoryExtensions" or "Lazy`1" or "WeakReference" or "WeakReference`1" or "BitConverter") =>
                true,
            ("System", "Span`1" or "ReadOnlySpan`1" or "Memory`1" or "ReadOnlyMemory`1") => callee.Name
                is "CopyTo"
                    or "TryCopyTo"
                    or "Fill"
                    or "Clear"
                    or "ToArray",
            ("System", _) => IsSharedAddress(previous) || callee.Name is "get_UtcNow" or "GetUtcNow" or "get_TickCount64" or "GetTimestamp",
            ("System.Collections.Immutable", _) => type.Name == "ImmutableInterlocked" || IsSharedAddress(previous),
            ("System.Linq" or "System.IO" or "System.Buffers" or "System.Buffers.Binary" or "System.Text", _)
            or (_, "CollectionsMarshal" or "MemoryMarshal" or "Stopwatch") => true,
            _ => space.StartsWith("System.Threading", StringComparison.Ordinal)
                || space.StartsWith("System.Collections", StringComparison.Ordinal),
        };
        if (!isShared)
        {
            return null;
        }

        var isWrite =
            callee.HasThis
            && (space == "System.Collections.Generic" || type.Name == "StringBuilder")
            && callee.Name is not ("MoveNext" or "Dispose" or "set_Item")
            && MemberNames.UseOf(callee.Name) == Use.Write;
        return new(
            ActionOf(callee),
            isWrite,
            type.Name is "Interlocked" or "Volatile" ? KindOf(Resolve(callee.ReturnType, type, callee)) : MetadataType.Void
        )
        {
            Ordering = Orderings.OfCall(callee),
            Awaits =
                (space, type.Name) is ("System.Threading.Tasks", "Task" or "Task`1" or "ValueTask" or "ValueTask`1")
                || (space == "System.Runtime.CompilerServices" && callee.Name is "get_IsCompleted" or "SetResult" or "SetException"),
            Synchronizes =
                space is "System.Threading" or "System.Threading.Channels" or "System.Collections.Concurrent"
                && type.Name != "Scope"
                && callee.Name is not ("Exit" or "get_IsHeldByCurrentThread"),
        };
    }

    public static string ActionOf(MethodReference callee) =>
        callee.DeclaringType.Name == "Scope" ? "Lock.Exit"
        : callee.Name == ".ctor" ? $"new {TypeNames.Of(Site.Plain(callee.DeclaringType.Name))}"
        : $"{TypeNames.Of(Site.Plain(callee.DeclaringType.Name))}.{callee.Name.Replace("get_", "", StringComparison.Ordinal)}";

    /// <summary>
    /// The parameters of a call that take a factory delegate, as in the constructor of <c>Lazy</c>, whose result is stored by code that is
    /// not rewritten. Each factory needs a preemption point after it returns, because another thread may store its result first.
    /// </summary>
    public static IEnumerable<ParameterDefinition> FactoriesOf(MethodReference callee) =>
        (callee.DeclaringType.Namespace, callee.DeclaringType.Name)
            is
                ("System", "Lazy`1")
                or
                ("System.Threading", "LazyInitializer")
                or
                ("System.Collections.Immutable", "ImmutableInterlocked")
                or
                ("System.Runtime.CompilerServices", "ConditionalWeakTable`2")
        // This dictionary is in the core library, which is not rewritten.
        || callee.DeclaringType is { Name: "ConcurrentDictionary`2" }
            ? callee.Parameters.Where(static one => one.ParameterType.Name is "Func`1" or "Func`2" or "Func`3")
            : [];

    /// <summary>Resolves a type in the signature of a member, by substituting the generic arguments of the call.</summary>
    public static TypeReference Resolve(TypeReference type, TypeReference owner, MethodReference? method)
    {
        switch (type)
        {
            case GenericParameter parameter:
                var instance = parameter.Type == GenericParameterType.Type ? owner as IGenericInstance : method as IGenericInstance;
                return instance?.GenericArguments[parameter.Position] ?? type;
            case IModifierType modified:
                return Resolve(modified.ElementType, owner, method);
            case ByReferenceType reference:
                return new ByReferenceType(Resolve(reference.ElementType, owner, method));
            case PointerType pointer:
                return new PointerType(Resolve(pointer.ElementType, owner, method));
            case ArrayType array:
                var copy = new ArrayType(Resolve(array.ElementType, owner, method));
                copy.Dimensions.Clear();
                array.Dimensions.ToList().ForEach(copy.Dimensions.Add);
                return copy;
            case GenericInstanceType generic:
                var resolved = new GenericInstanceType(generic.ElementType);
                foreach (var argument in generic.GenericArguments)
                {
                    resolved.GenericArguments.Add(Resolve(argument, owner, method));
                }

                return resolved;
            default:
                return type;
        }
    }

    /// <summary>
    /// Whether a type is a struct; null if its assembly is missing. A plain type reference does not know that, so this resolves it
    /// and stores the answer in the reference.
    /// </summary>
    public static bool? IsStruct(TypeReference type)
    {
        if (type is TypeSpecification or TypeDefinition or GenericParameter || type.IsValueType)
        {
            return type.IsValueType;
        }

        try
        {
            var isStruct = type.Resolve()?.IsValueType;
            if (isStruct == true)
            {
                type.IsValueType = true;
            }

            return isStruct;
        }
        catch (Exception failure) when (failure is IOException or AssemblyResolutionException or ArgumentException)
        {
            return null;
        }
    }

    private static MetadataType KindOf(TypeReference type) =>
        type is GenericInstanceType { IsValueType: false } ? MetadataType.Class : type.MetadataType;

    private static bool IsSharedAddress(Instruction? load) =>
        load?.OpCode.Code == Code.Ldelema || (load?.OpCode.Code is Code.Ldflda or Code.Ldsflda && MayChange((FieldReference)load.Operand));

    /// <summary>
    /// Whether another thread may change the field. False for the locals of an async or iterator method, the compiler's delegate
    /// caches, and read-only fields of classes.
    /// </summary>
    private static bool MayChange(FieldReference field) =>
        !field.Name.StartsWith("<>", StringComparison.Ordinal)
        && field.DeclaringType.Name != "<>O"
        && !field.DeclaringType.Name.Contains(">d", StringComparison.Ordinal)
        && (field.DeclaringType.GetElementType() as TypeDefinition)?.Fields.FirstOrDefault(own => own.Name == field.Name)
            is not { IsInitOnly: true, DeclaringType.IsValueType: false };

    /// <param name="Action">What the instruction does, as text for a trace; see <see cref="Site"/>.</param>
    /// <param name="IsWrite">Whether it certainly changes memory.</param>
    /// <param name="Value">The type of the value that a trace can show.</param>
    public sealed record Access(string Action, bool IsWrite, MetadataType Value)
    {
        public bool Synchronizes { get; init; }

        public bool Awaits { get; init; }

        public Ordering Ordering { get; init; }

        public SiteTraits Traits =>
            (IsWrite ? SiteTraits.Writes : default)
            | (Awaits ? SiteTraits.Awaits : default)
            | (Ordering == Ordering.None ? default : SiteTraits.Orders)
            | (Synchronizes ? default : SiteTraits.Plain);
    }
}
