namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Marks a hook: a method that rewritten code calls instead of the base library's method with the same name and parameters. For an instance
/// method, the hook's first parameter stands for <c>this</c>. A last parameter of the type <see cref="WaitLimit"/> stands for the timeout
/// and the token of any overload. The hook for a getter is named like the property, and the hook for a constructor is named <c>New</c> plus
/// the name of the type. On a thread that the test's scheduler does not control, the hook does what the original does.
/// </summary>
/// <param name="owner">The type that declares the replaced static method or constructor; null for an instance method.</param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ReplacesAttribute(Type? owner = null) : Attribute
{
    public Type? Owner => owner;
}
