namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Rewritten code calls this method instead of the one of the base library with the same name and parameters. The first parameter stands for
/// <c>this</c>, and a last <see cref="WaitLimit"/> for any timeout and token. A getter has its property's name, and a constructor
/// <c>New</c> and its type's. On a thread that is not controlled, the method does what the original does.
/// </summary>
/// <param name="owner">The type of a static method or a constructor.</param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ReplacesAttribute(Type? owner = null) : Attribute
{
    public Type? Owner => owner;
}
