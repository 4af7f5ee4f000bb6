using Wetware.Core;
using Wetware.Host.Services.Channels;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Registry;

/// <summary>
/// The location of a service as published by its provider, and the provider's account. Reference-counted, so that a reader can finish after
/// the entry was removed.
/// </summary>
internal sealed class ListedLocation(HeldValue value, PeerId account)
{
    private int _readers = 1;

    public PeerId Account => account;

    /// <summary>Its approximate memory in bytes.</summary>
    public long Bytes => value.Bytes;

    /// <summary>Adds a reference. The caller must ensure that the count is still above zero.</summary>
    public ListedLocation AddRef()
    {
        Invariant.Check(Interlocked.Increment(ref _readers) > 1);
        return this;
    }

    public void Release()
    {
        var readers = Interlocked.Decrement(ref _readers);
        Invariant.Check(readers >= 0);
        if (readers == 0)
        {
            value.Dispose();
        }
    }

    /// <summary>Writes the location, the provider's account and the given node to an RPC message.</summary>
    public void Write(Provider.Builder wire, PeerId node)
    {
        wire.SetLocation(value.Content.Get<Location.Reader>());
        wire.SetNode(node.Bytes);
        wire.SetAccount(account.Bytes);
    }
}
