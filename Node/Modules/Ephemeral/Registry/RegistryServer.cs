using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Rpc;

namespace Wetware.Host.Services.Registry;

/// <summary>Serves the service registry to one session: it registers the locations of services, and finds their providers.</summary>
/// <param name="hub">The providers that this node lists.</param>
/// <param name="hosts">The nodes of the cluster, including this one.</param>
/// <param name="rights">The rights of the session.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class RegistryServer(ProviderHub hub, IHosts hosts, SessionRights rights, TimeProvider time)
    : Protocol.Wire.Registry.IServer
{
    /// <summary>
    /// How long a search waits for each node's list of providers. A node reads that list from memory, so it needs little time.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private int _registrations;

    public ValueTask ProvideAsync(
        CallContext<Protocol.Wire.Registry.ProvideParams.Reader, Protocol.Wire.Registry.ProvideResults.Builder> call
    )
    {
        rights.Require(ServiceNames.Registry, GrantText.Provide, PeerText.Read(call.Params.Location.Service));
        if (Interlocked.Increment(ref _registrations) > Limits.SessionProvidersMax)
        {
            Ended();
            throw new WetwareException(FailureReason.Exhausted, $"the session already provides {Limits.SessionProvidersMax} services")
            {
                Limit = ExceededLimit.Of(Limits.SessionProvidersMax),
            };
        }

        ulong id;
        try
        {
            id = hub.Add(call.Params.Location, call.Params.Ttl, rights.Account);
        }
        catch
        {
            Ended();
            throw;
        }

        using var registration = Protocol.Wire.Registry.Registration.Client.Serve(new RegistrationServer(hub, id, Ended));
        call.Results.SetRegistration(registration);
        return ValueTask.CompletedTask;
    }

    public ValueTask ListAsync(CallContext<Protocol.Wire.Registry.ListParams.Reader, Protocol.Wire.Registry.ListResults.Builder> call)
    {
        var service = PeerText.Read(call.Params.Service);
        rights.Require(ServiceNames.Registry, GrantText.Find, service);
        var found = hub.List(service);
        try
        {
            var wire = call.Results.InitProviders(found.Length);
            for (var i = 0; i < found.Length; i++)
            {
                found[i].Write(wire[i], hosts.Self);
            }
        }
        finally
        {
            foreach (var location in found)
            {
                location.Release();
            }
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask FindProvidersAsync(
        CallContext<Protocol.Wire.Registry.FindProvidersParams.Reader, Protocol.Wire.Registry.FindProvidersResults.Builder> call
    )
    {
        var service = PeerText.Read(call.Params.Service);
        ProviderHub.Check(service);
        rights.Require(ServiceNames.Registry, GrantText.Find, service);
        using var found = call.Params.Chan.AddRef();
        using var mutex = new SemaphoreSlim(1);
        var peers = hosts.List();
        var silent = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Limits.FindNodesMax, CancellationToken = call.Cancellation };
        await Parallel
            .ForEachAsync(peers, options, async (peer, stop) =>
            {
                var (providers, isSilent) = await AskAsync(peer, service, stop).ConfigureAwait(false);
                using var answer = providers;
                if (answer is null)
                {
                    Interlocked.Add(ref silent, isSilent ? 1 : 0);
                    return;
                }

                // Send one node's answer at a time. If the client is slow, the other answers wait.
                await mutex.WaitAsync(stop).ConfigureAwait(false);
                try
                {
                    await answer.SendAsync(found, peer, stop).ConfigureAwait(false);
                }
                catch (DecodeException)
                {
                    // A malformed answer counts as no answer, and does not affect the other nodes.
                    Interlocked.Increment(ref silent);
                }
                finally
                {
                    mutex.Release();
                }
            })
            .ConfigureAwait(false);
        call.Results.Nodes = (uint)peers.Count;
        call.Results.Silent = (uint)silent;
    }

    /// <summary>
    /// Asks one node for its providers of a service. <c>Providers</c> is null if the node does not answer or lacks this module.
    /// <c>IsSilent</c> is true only in the first case.
    /// </summary>
    private async Task<(NodeProviders? Providers, bool IsSilent)> AskAsync(PeerId peer, string service, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_patience, time);
        try
        {
            if (peer == hosts.Self)
            {
                using var own = Protocol.Wire.Registry.Client.Serve(new RegistryServer(hub, hosts, rights, time));
                return (await NodeProviders.AskAsync(own, service, limit.Token).ConfigureAwait(false), false);
            }

            var remote = await hosts.ConnectAsync(peer).WaitAsync(limit.Token).ConfigureAwait(false);
            return (await NodeProviders.AskAsync(remote.Session.Wire.Registry, service, limit.Token).ConfigureAwait(false), false);
        }
        catch (Exception failure)
            when (!cancellationToken.IsCancellationRequested && failure is WetwareException or RpcException or OperationCanceledException)
        {
            return (null, failure is not WetwareException { Reason: FailureReason.Unsupported });
        }
    }

    private void Ended() => Invariant.Check(Interlocked.Decrement(ref _registrations) >= 0);
}
