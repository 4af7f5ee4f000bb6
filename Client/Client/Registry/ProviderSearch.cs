using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>A search for the providers of a service. Disposing it stops the search.</summary>
public sealed class ProviderSearch : IDisposable
{
    // When this many providers are unread, the node is made to wait.
    private const int ItemsMax = 32;

    private readonly Inflow<FoundProvider> _found = new(ItemsMax);
    private readonly Answer<Registry.FindProvidersResults.Reader, NoPipeline> _call;

    internal ProviderSearch(Registry.Client registry, string service)
    {
        using var sender = Sender.Client<Provider.Reader, Provider.Builder>.Serve(new Taker(_found));
        _call = registry.FindProviders(service, sender);
        _ = EndAsync();
    }

    /// <summary>The number of nodes in the search; 0 until the search has ended.</summary>
    public int Nodes { get; private set; }

    /// <summary>The number of nodes that did not answer. Their providers are missing from the result.</summary>
    public int SilentNodes { get; private set; }

    /// <summary>The providers, in the order in which the nodes answer. Ends when all nodes have answered. Can be read once.</summary>
    /// <exception cref="WetwareException">The node refused the call or was lost. Thrown after the received providers.</exception>
    public IAsyncEnumerable<FoundProvider> ReadAsync(CancellationToken cancellationToken = default) => _found.ReadAsync(cancellationToken);

    /// <summary>Stops the search.</summary>
    public void Dispose() => _call.Dispose();

    private async Task EndAsync()
    {
        try
        {
            var results = await _call.ConfigureAwait(false);
            Nodes = (int)results.Nodes;
            SilentNodes = (int)results.Silent;
        }
        catch (RpcException)
        {
            // Ignore the failure here. CompleteAsync below observes the same call, and passes its failure to the reader.
        }

        await _found.CompleteAsync(_call.Untyped).ConfigureAwait(false);
    }

    private sealed class Taker(Inflow<FoundProvider> found) : Sender.IServer<Provider.Reader, Provider.Builder>
    {
        public ValueTask SendAsync(
            CallContext<
                Sender.SendParams.Reader<Provider.Reader, Provider.Builder>,
                Sender.SendResults.Builder<Provider.Reader, Provider.Builder>
            > call
        )
        {
            var wire = call.Params.Value;
            ServiceLocation location;
            try
            {
                location = ServiceLocation.Read(wire.Location);
            }
            catch (WetwareException)
            {
                // A provider with a malformed location does not hide the others.
                return default;
            }

            var node = PeerId.TryFromBytes(wire.Node.Span, out var lists) ? lists : PeerId.None;
            var account = PeerId.TryFromBytes(wire.Account.Span, out var provides) ? provides : PeerId.None;
            return found.TakeAsync(call, new FoundProvider(location, node, account));
        }
    }
}
