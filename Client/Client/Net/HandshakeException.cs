namespace Wetware.Client.Net;

/// <summary>A connection failed before it could be used. The message explains the reason in one line.</summary>
internal sealed class HandshakeException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The peer that answered instead of the expected one; <see cref="Core.PeerId.None"/> if that was not the reason.</summary>
    public Core.PeerId Other { get; init; } = Core.PeerId.None;
}
