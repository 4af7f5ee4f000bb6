using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Control.Repair;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Startup;

/// <summary>
/// Accepts the connections of a node. During a start, they wait in the listen backlog. A repair of a damaged data folder takes too long for
/// that, so meanwhile each login is refused with a message about the repair's progress.
/// </summary>
internal sealed class ConnectionAcceptor
{
    private readonly Lazy<Task> _running;
    private readonly StateRepair _repair;
    private readonly Task<IConnectionServices> _services;

    public ConnectionAcceptor(
        NodeEnvironment env,
        AccessLayer access,
        IEnumerable<RpcListener> listeners,
        StateRepair repair,
        Task<IConnectionServices> services
    )
    {
        _repair = repair;
        _services = services;
        Servers =
        [
            .. listeners.Select(listener => new ConnectionServer(
                listener,
                access.Security,
                NewTerminal,
                access.PeerMemory,
                env.Heap,
                env.Logger,
                env.Time
            )
            {
                IsMember = IsMember,
                Accepted = access.Open.Note,
            }),
        ];
        _running = new(() => Task.WhenAll(Servers.Select(server => server.RunAsync(env.Stopping))));
        repair.Begun += () => _ = RunAsync();
    }

    public ConnectionServer[] Servers { get; }

    private IConnectionServices? Services => _services.IsCompletedSuccessfully ? _services.Result : null;

    /// <summary>Serves logins until the node stops.</summary>
    public Task RunAsync() => _running.Value;

    private bool IsMember(PeerId peer) => Services?.IsMember(peer) == true;

    private Capability NewTerminal(PeerConnection connection, Action<bool> loggedIn) =>
        Services?.NewTerminal(connection, loggedIn)
        ?? SessionRights.Refuse<Terminal.Client>(new(FailureReason.Unavailable, $"{StateRepair.Refusal}: it is {_repair.Work}")).Capability;
}
