using System.Reflection;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>
/// Pairs a handler, which is a method of the simulator, with its target: a method or native function that is patched to call the handler
/// first, through a function pointer.
/// </summary>
/// <param name="Target">The name of the patched method. For its syntax, see <see cref="HookAttribute"/>.</param>
/// <param name="Handler">The method of the simulator.</param>
/// <param name="TakesName">See <see cref="HookAttribute.TakesName"/>.</param>
/// <param name="IsOptional">See <see cref="HookAttribute.IsOptional"/>.</param>
internal sealed record Hook(string Target, MethodInfo Handler, bool TakesName, bool IsOptional)
{
    /// <summary>A handler returns this value to let the original method run.</summary>
    public const long Real = long.MinValue;

    /// <summary>The target that stands for each native function which the application or a package imports.</summary>
    public const string AnyImport = "*";

    /// <summary>
    /// The target that stands for each place at which the assembly of a scenario discards a task without awaiting it. The handler gets the
    /// task and its place in the source code.
    /// </summary>
    public const string DiscardedTask = "discarded task";

    /// <summary>
    /// The targets that stand for the start and the end of each static constructor of the application. Their handlers get the handle of the
    /// type that is being initialized.
    /// </summary>
    public const string ConstructorBegins = "static constructor begins";

    /// <inheritdoc cref="ConstructorBegins"/>
    public const string ConstructorEnds = "static constructor ends";

    /// <summary>The targets that stand for a failed and for a successful attempt of each loop of the application that polls.</summary>
    public const string AttemptFailed = "attempt failed";

    /// <inheritdoc cref="AttemptFailed"/>
    public const string AttemptPassed = "attempt passed";

    /// <summary>The class that is added to the core library. It has a field with the function pointer for each target.</summary>
    public const string Holder = "SimulationHooks";

    /// <summary>The name of the method of <c>Holder</c> that sets whether the current thread runs simulated code.</summary>
    public const string Setter = "SetSimulated";

    /// <summary>Whether the target is in the user's code, and not in the runtime or in Wetware.</summary>
    public bool IsOfApplication =>
        Target is AnyImport or DiscardedTask or ConstructorBegins or ConstructorEnds or AttemptFailed or AttemptPassed;

    public static Hook[] FindAll() =>
        [
            .. from type in typeof(Hook).Assembly.GetTypes()
            where type.Name.EndsWith("Hooks", StringComparison.Ordinal)
            from method in type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            from attribute in method.GetCustomAttributes<HookAttribute>()
            from target in attribute.Targets
            select new Hook(target, method, attribute.TakesName, attribute.IsOptional),
        ];

    /// <summary>
    /// Stores the handlers' function pointers in the patched runtime of this process. Returns the function pointer of the method named by
    /// <see cref="Setter"/>.
    /// </summary>
    public static nint InstallAll()
    {
        var holder = typeof(object).Assembly.GetType(Holder, throwOnError: true)!;
        foreach (var hook in FindAll())
        {
            holder.GetField(hook.Target)!.SetValue(null, hook.Handler.MethodHandle.GetFunctionPointer());
        }

        return holder.GetMethod(Setter)!.MethodHandle.GetFunctionPointer();
    }
}
