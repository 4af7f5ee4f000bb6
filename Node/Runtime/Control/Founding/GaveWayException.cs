namespace Wetware.Host.Control.Founding;

/// <summary>The cluster of this node has no data, and there is another one. The node starts again to join that one.</summary>
internal sealed class GaveWayException()
    : RestartException("there is another cluster with the same name, and the one of this node has no data", null);
