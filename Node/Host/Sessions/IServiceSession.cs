using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>A service's part of one session. Owns references. A message that it was written to has its own references.</summary>
internal interface IServiceSession : IDisposable
{
    /// <summary>
    /// Completes when everything that the session started through the service has ended, after the last reference that owns the session was
    /// released.
    /// </summary>
    Task Ended => Task.CompletedTask;

    /// <summary>Writes the session's capabilities to a message.</summary>
    /// <param name="wire">The session in the message.</param>
    /// <param name="isOwner">Whether the receiver owns the session. The session's own anchors and programs must not keep it alive.</param>
    void Bind(Session.Builder wire, bool isOwner);
}
