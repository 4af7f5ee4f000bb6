using Wetware.Core.Threading;

namespace Wetware.Rpc.Link;

/// <summary>Decides what a peer learns of an error, and logs what it does not learn.</summary>
internal static class ErrorDisclosure
{
    /// <summary>Runs no application code, so it can be called under a lock.</summary>
    public static RpcException ForPeer(RpcException error, RpcOptions options)
    {
        var told = options.SendTraces ? error.WithTrace() : error;
        var isLoss = error.Type == RpcErrorType.Disconnected;
        if (error.Private is not { } hidden || (isLoss && options.RelaysDisconnects))
        {
            return told;
        }

        if (hidden.TakeCause() is { } cause)
        {
            Guard.Unowned.Queue(static log => log.Report(log.Id, log.Cause), (Report: options.OnError ?? Print, hidden.Id, Cause: cause));
        }

        // A handler has lost a connection of its own. The caller's connection is intact, and the call may have had an effect.
        var type = isLoss ? RpcErrorType.Failed : error.Type;
        return options.SendTraces
            ? new(type, told.Message, told.RemoteTrace)
            : new(type, $"the handler has failed; the log of its process has the cause, as error {hidden.Id}");
    }

    private static void Print(string id, Exception cause) =>
        Console.Error.WriteLine($"Wetware: a handler has failed with error {id}: {cause}");
}
