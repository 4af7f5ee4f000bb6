namespace Wetware.Wasm;

/// <summary>
/// A host function threw an <see cref="OverflowException"/>. It is wrapped, because it would otherwise look like a fault of the guest.
/// Other exceptions of host functions are not wrapped.
/// </summary>
public sealed class HostFunctionException : Exception
{
    private HostFunctionException(Exception inner)
        : base("a host function failed: " + inner.Message, inner) { }

    internal static Exception Wrap(OverflowException inner) => new HostFunctionException(inner);
}
