using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>
/// The capabilities of one account, until they have been passed on. Owns references. The session lives as long as its receivers have
/// references.
/// </summary>
internal sealed class NodeSession(LocalNode node, Action<Session.Account.Builder> describe, IReadOnlyList<IServiceSession> parts)
    : IDisposable
{
    /// <summary>Hands the session over.</summary>
    public void Write(Session.Builder wire)
    {
        node.Write(wire.InitLocal());
        describe(wire.InitAccount());
        foreach (var part in parts)
        {
            part.Bind(wire, isOwner: true);
        }
    }

    public void Dispose()
    {
        // A part may use those before it, so the last one is disposed first.
        foreach (var part in parts.Reverse())
        {
            part.Dispose();
        }
    }
}
