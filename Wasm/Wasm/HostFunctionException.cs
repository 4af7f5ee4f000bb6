namespace Wetware.Wasm;

/// <summary>
/// A host function threw an <see cref="OverflowException"/>. It is wrapped, because compiled guest code uses that exception type for an
/// out-of-bounds memory access, so it would look like a trap. Other exceptions of host functions are not wrapped.
/// </summary>
internal sealed class HostFunctionException : Exception
{
    private HostFunctionException(Exception inner)
        : base("a host function failed: " + inner.Message, inner) { }

    internal static Exception Wrap(OverflowException inner) => new HostFunctionException(inner);
}
