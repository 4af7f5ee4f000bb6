using Wetware.Protocol.Routing;

namespace Wetware.Client;

/// <summary>The routing table of a node in this process, which needs no message.</summary>
internal interface ILocalView
{
    /// <summary>Calls a function for the records of a query, until it returns false.</summary>
    /// <returns>The number of calls; null if the session has ended, so that a call must tell the reason.</returns>
    int? Visit(Query query, Func<ClusterRecordView, bool> visit, CancellationToken cancellationToken);
}
