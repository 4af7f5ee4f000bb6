namespace Wetware.Rpc;

/// <summary>
/// Marks a streaming method whose protocol tolerates lost calls, and whose callers go on after a failure. A failed call of it stops no
/// other call to its object. The assembly must be the one with the interface's generated code.
/// </summary>
/// <param name="interfaceId">The interface that declares the method.</param>
/// <param name="methodId">The method's ordinal.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class LossyStreamAttribute(ulong interfaceId, ushort methodId) : Attribute
{
    public ulong InterfaceId => interfaceId;

    public ushort MethodId => methodId;
}
