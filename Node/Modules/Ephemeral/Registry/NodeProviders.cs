using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Registry;

/// <summary>One node's answer to a search for the providers of a service. Owns the RPC answer.</summary>
internal sealed class NodeProviders : IDisposable
{
    private readonly Answer<Protocol.Wire.Registry.ListResults.Reader, NoPipeline> _answer;
    private readonly Protocol.Wire.Registry.ListResults.Reader _results;

    private NodeProviders(
        Answer<Protocol.Wire.Registry.ListResults.Reader, NoPipeline> answer,
        Protocol.Wire.Registry.ListResults.Reader results
    )
    {
        _answer = answer;
        _results = results;
    }

    /// <exception cref="RpcException">The node refuses or is lost.</exception>
    public static async Task<NodeProviders> AskAsync(
        Protocol.Wire.Registry.Client registry,
        string service,
        CancellationToken cancellationToken
    )
    {
        var answer = registry.List(service, cancellationToken);
        try
        {
            return new NodeProviders(answer, await answer.ConfigureAwait(false));
        }
        catch
        {
            answer.Dispose();
            throw;
        }
    }

    /// <summary>Passes the providers on, with the verified identity of the node instead of the one in its answer.</summary>
    public async Task SendAsync(Sender.Client<Provider.Reader, Provider.Builder> found, PeerId node, CancellationToken cancellationToken)
    {
        for (var i = 0; i < _results.Providers.Count; i++)
        {
            var request = found.SendRequest();
            var wire = request.Params.InitValue().Init<Provider.Builder>();
            wire.SetLocation(_results.Providers[i].Location);
            wire.SetNode(node.Bytes);
            wire.SetAccount(_results.Providers[i].Account.Span);
            using var sent = request.Send(cancellationToken);
            await sent.ConfigureAwait(false);
        }
    }

    public void Dispose() => _answer.Dispose();
}
