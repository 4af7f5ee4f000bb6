namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Marks a hook: a method that rewritten code calls instead of the base library's method with the same name and parameters. The first
/// parameter stands for <c>this</c>, and a last <see cref="WaitLimit"/> for any timeout and token. The hook for a getter is named like the
/// property, and the hook for a constructor is named <c>New</c> plus the name of the type. On a thread that is not controlled, the method
/// does what the original does.
/// </summary>
/// <param name="owner">The type of a static method or a constructor.</param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ReplacesAttribute(Type? owner = null) : Attribute
{
    public Type? Owner => owner;
}
