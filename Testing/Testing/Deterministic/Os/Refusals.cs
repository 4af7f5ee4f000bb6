namespace Wetware.Testing.Deterministic.Os;

/// <summary>The ports that have refused other hosts' connections, and have accepted none since.</summary>
internal sealed class Refusals
{
    private readonly Dictionary<Endpoint, (string Host, int Count, bool IsOnLoopback)> _ports = [];

    public void OnRefused(Computer server, Endpoint to)
    {
        if (!to.IsLocal)
        {
            var isOnLoopback = server.Bound.Exists(socket =>
                socket is TcpSocket { Backlog: not null, Local.IsLocal: true } && socket.Local.Port == to.Port
            );
            var earlier = _ports.GetValueOrDefault(to);
            _ports[to] = (server.Name, earlier.Count + 1, earlier.IsOnLoopback || isOnLoopback);
        }
    }

    public void OnAccepted(Endpoint to) => _ports.Remove(to);

    /// <summary>Returns a line for each such port, for a failure report.</summary>
    /// <param name="listsClosedPorts">
    /// Whether to list ports without any listener too, which are usual while a host is down. If false, only ports whose listener is bound
    /// to loopback are listed.
    /// </param>
    public string Describe(bool listsClosedPorts) =>
        string.Concat(
            _ports
                .Where(port => listsClosedPorts || port.Value.IsOnLoopback)
                .Select(static port =>
                    $"  {port.Value.Count} to {port.Value.Host}:{port.Key.Port}: "
                    + (
                        port.Value.IsOnLoopback
                            ? $"{port.Value.Host} listens only on loopback (localhost), which no other host can reach; listen on 0.0.0.0\n"
                            : "nothing listened there\n"
                    )
                )
        );
}
