namespace Wetware.Testing.Deterministic.Patching;

/// <summary>
/// Marks a static handler that runs before a target method, on simulated threads only. The handler receives the target's leading arguments,
/// with the instance first; a struct is boxed, and a span or a by-reference argument is passed as null. If the handler is void or returns
/// <see cref="Hook.Real"/>, the target then runs. Otherwise, the handler's result replaces the call. A handler must not throw.
/// </summary>
/// <param name="targets">
/// Each is a managed method, as <c>Type::Name(Parameter,Parameter)</c> or <c>Type::Name(*)</c>; a function of the C library that Wetware
/// imports, as <c>libc.name</c>; or a function of the runtime's native layer, without the prefix <c>SystemNative_</c>.
/// </param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class HookAttribute(params string[] targets) : Attribute
{
    public string[] Targets => targets;

    /// <summary>Whether a simulation also works on a runtime that lacks these targets.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether the handler receives the name of the target instead of the target's arguments.</summary>
    public bool TakesName { get; init; }
}
