using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Wetware.Wasm.Runtime;

/// <summary>The WebAssembly function type of a delegate type.</summary>
internal sealed class DelegateShape
{
    private static readonly ConcurrentDictionary<Type, DelegateShape> Known = new();

    private DelegateShape(Type delegateType)
    {
        Invoke = delegateType.GetMethod("Invoke")
            ?? throw new ArgumentException($"{delegateType} is not a delegate type", nameof(delegateType));
        var parameters = Array.ConvertAll(Invoke.GetParameters(), static parameter => parameter.ParameterType);
        TakesInstance = parameters.Length > 0 && (parameters[0] == typeof(IInstance) || parameters[0] == typeof(Instance));
        NeedsManagedEngine = TakesInstance && parameters[0] == typeof(Instance);
        ParameterTypes = TakesInstance ? parameters[1..] : parameters;
        ReturnsTuple = typeof(ITuple).IsAssignableFrom(Invoke.ReturnType) && Invoke.ReturnType.IsValueType;
        ResultTypes =
            Invoke.ReturnType == typeof(void) ? []
            : ReturnsTuple ? Invoke.ReturnType.GetGenericArguments()
            : [Invoke.ReturnType];
        if (ResultTypes.Length > MaxResults)
        {
            throw new ArgumentException($"{delegateType}: more than {MaxResults} results", nameof(delegateType));
        }

        Type = new FunctionType(Array.ConvertAll(ParameterTypes, ValueType), Array.ConvertAll(ResultTypes, ValueType));
    }

    // The maximum number of results of a delegate. A ValueTuple with more than seven elements is nested, which is not supported.
    private const int MaxResults = 7;

    public MethodInfo Invoke { get; }

    public bool TakesInstance { get; }

    public bool NeedsManagedEngine { get; }

    public bool ReturnsTuple { get; }

    public Type[] ParameterTypes { get; }

    public Type[] ResultTypes { get; }

    public FunctionType Type { get; }

    /// <exception cref="ArgumentException">A parameter or result has no corresponding WebAssembly type.</exception>
    public static DelegateShape Of(Type delegateType) => Known.GetOrAdd(delegateType, static type => new DelegateShape(type));

    public static ValType ValueType(Type type) =>
        type == typeof(int) || type == typeof(uint) ? ValType.I32
        : type == typeof(long) || type == typeof(ulong) ? ValType.I64
        : type == typeof(float) ? ValType.F32
        : type == typeof(double) ? ValType.F64
        : type == typeof(Vector128<byte>) ? ValType.V128
        : type == typeof(FuncRef) ? ValType.FuncRef
        : type == typeof(object) ? ValType.ExternRef
        : throw new ArgumentException($"{type} does not correspond to a WebAssembly type", nameof(type));
}
