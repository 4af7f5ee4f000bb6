using Wetware.Core;
using Wetware.Host;

namespace Wetware.Cli.Http;

/// <summary>
/// Holds the node that this process runs at the moment. The HTTP port opens before the node first starts, and stays open while a node
/// restarts.
/// </summary>
internal sealed class NodeTenure
{
    private volatile Run? _run;

    /// <summary>The node; null while none runs.</summary>
    public WetwareNode? Node => _run?.Node;

    /// <summary>Canceled when the HTTP port stops serving the current node. It is already canceled while no node runs.</summary>
    public CancellationToken Ended => _run?.Ended ?? new CancellationToken(canceled: true);

    /// <summary>Serves a node until the result is disposed.</summary>
    public IDisposable Begin(WetwareNode node)
    {
        Invariant.Check(_run is null);
        var run = new Run(this, node);
        _run = run;
        return run;
    }

    private sealed class Run(NodeTenure tenure, WetwareNode node) : IDisposable
    {
        // Never disposed: it has no timer, and requests may still ask for its token.
        private readonly CancellationTokenSource _ended = new();

        public WetwareNode Node => node;

        public CancellationToken Ended => _ended.Token;

        public void Dispose()
        {
            tenure._run = null;
            _ended.Cancel();
        }
    }
}
