using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>The part of a session for a service that has the same capabilities for all receivers.</summary>
/// <param name="bind">Writes the capabilities to a message.</param>
/// <param name="owned">An object that is disposed with the session; can be null.</param>
internal sealed class Lent(Action<Session.Builder> bind, IDisposable? owned = null) : IServiceSession
{
    public void Bind(Session.Builder wire, bool isOwner) => bind(wire);

    public void Dispose() => owned?.Dispose();
}
