using Wetware.Core;

namespace Wetware.Client;

/// <summary>A channel is closed. Nothing can be sent. For a receiver, the buffer is also empty.</summary>
public sealed class RemoteChannelClosedException : WetwareException
{
    internal RemoteChannelClosedException(Exception inner)
        : base(FailureReason.Closed, inner.Message, inner) { }
}
