using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Host.Repair;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host;

/// <summary>
/// Accepts the connections of a node. During a start, they wait in the system. A repair takes too long for that, so then each login is
/// refused with its progress.
/// </summary>
internal sealed class ConnectionAcceptor
{
    private readonly Lazy<Task> _running;
    private volatile Func<PeerConnection, Action<bool>, Capability> _terminal;

    public ConnectionAcceptor(
        IEnumerable<RpcListener> listeners,
        IConnectionSecurity security,
        StateRepair repair,
        PeerMemory peers,
        Heap heap,
        ILogger logger,
        CancellationToken stop
    )
    {
        _terminal = (_, _) =>
            SessionRights.Refuse<Terminal.Client>(new(FailureReason.Unavailable, $"{StateRepair.Refusal}: it is {repair.Work}")).Capability;
        Servers =
        [
            .. listeners.Select(listener => new ConnectionServer(
                listener,
                security,
                (peer, loggedIn) => _terminal(peer, loggedIn),
                peers,
                heap,
                logger
            )),
        ];
        _running = new(() => Task.WhenAll(Servers.Select(server => server.RunAsync(stop))));
        repair.Begun = () => _ = _running.Value;
    }

    public ConnectionServer[] Servers { get; }

    /// <summary>Serves logins until the node stops.</summary>
    public Task RunAsync(Func<PeerConnection, Action<bool>, Capability> terminal, MemberDirectory directory)
    {
        Array.ForEach(Servers, server => server.IsMember = peer => directory.Members.Any(member => member.Peer == peer));
        _terminal = terminal;
        return _running.Value;
    }
}
