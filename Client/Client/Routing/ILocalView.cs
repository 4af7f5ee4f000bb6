using Wetware.Protocol.Routing;

namespace Wetware.Client;

/// <summary>The routing table of a node in this process, which can be read without an RPC message.</summary>
internal interface ILocalView
{
    /// <summary>Calls a function for the records of a query, until it returns false.</summary>
    /// <returns>
    /// The number of calls of the function; null if the session has ended. After null, the caller makes an RPC, whose failure gives the
    /// reason.
    /// </returns>
    int? Visit(Query query, Func<ClusterRecordView, bool> visit, CancellationToken cancellationToken);
}
