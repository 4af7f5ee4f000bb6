namespace Wetware.Capnp;

/// <summary>
/// A counted reference to an object that answers calls. The encoding only stores it in a message's capability table, adds a reference when
/// the message is copied, and disposes it when the message is cleared.
/// </summary>
public interface ICapability : IDisposable
{
    /// <summary>Makes another reference to the same object. Each reference must be disposed.</summary>
    ICapability AddReference();
}
