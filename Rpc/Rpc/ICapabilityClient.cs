namespace Wetware.Rpc;

/// <summary>
/// A typed view of a <see cref="Capability"/>, generated for each interface. The struct holds only that reference, and disposing the struct
/// disposes the reference.
/// </summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface ICapabilityClient<TSelf> : IDisposable
    where TSelf : struct, ICapabilityClient<TSelf>
{
    /// <summary>The id of the interface.</summary>
    static abstract ulong InterfaceId { get; }

    /// <summary>The reference that the calls use.</summary>
    Capability Capability { get; }

    /// <summary>
    /// Creates a view of a reference without checking the object's type. If the object does not implement the interface, calls fail.
    /// </summary>
    static abstract TSelf From(Capability capability);
}
