using Wetware.Client;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// The capabilities of one account's session, one for each service (a part). It holds references to them until it is disposed. The session
/// itself lives as long as those that received the capabilities hold references.
/// </summary>
internal sealed class NodeSession(LocalNode node, SessionRights rights, IEnumerable<string> services) : IDisposable
{
    private readonly List<Part> _parts = [];

    public LocalNode Node => node;

    public SessionRights Rights => rights;

    public Task Ended => Task.WhenAll(_parts.Select(static part => part.Ended));

    public void Add(ISessionService service, SessionPart part)
    {
        var owned = rights.Serve(part.Server);
        var borrowed = part.Borrowed is null ? null : rights.Serve(part.Borrowed);
        var hasField = service is not ApplicationService && ServiceNames.All.Contains(service.Name);
        _parts.Add(new(service.Name, hasField, owned, borrowed, part.Ended));
    }

    /// <summary>Writes the session's capabilities into a message. The receiver's references keep the session alive.</summary>
    public void Write(Session.Builder wire) => Write(wire, static part => part.Owned);

    /// <summary>Writes a copy that does not keep the session alive.</summary>
    public void WriteBorrowed(Session.Builder wire) => Write(wire, static part => part.Borrowed ?? part.Owned);

    public void Dispose()
    {
        // A part may use those before it, so the last one is disposed first.
        foreach (var part in Enumerable.Reverse(_parts))
        {
            part.Owned.Dispose();
            part.Borrowed?.Dispose();
        }
    }

    private void Write(Session.Builder wire, Func<Part, Capability> choose)
    {
        node.Write(wire.InitLocal());
        rights.Write(wire.InitAccount(), services);
        foreach (var part in _parts.Where(static part => part.HasField))
        {
            SessionParts.Set(wire, part.Name, choose(part));
        }

        var others = _parts.FindAll(static part => !part.HasField);
        var extra = wire.InitExtra(others.Count);
        for (var i = 0; i < others.Count; i++)
        {
            extra[i].SetName(others[i].Name);
            extra[i].SetCapability(choose(others[i]));
        }
    }

    private sealed record Part(string Name, bool HasField, Capability Owned, Capability? Borrowed, Task Ended);
}
