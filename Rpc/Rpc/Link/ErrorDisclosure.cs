using Wetware.Core.Threading;

namespace Wetware.Rpc.Link;

/// <summary>Decides what a peer learns of an error, and logs what it does not learn.</summary>
internal static class ErrorDisclosure
{
    /// <summary>Logs an error before the peer can learn its id. Must not be called under a lock.</summary>
    public static void Log(RpcException error, RpcOptions options)
    {
        if (HiddenPartOf(error, options) is { } hidden && hidden.TakeCause() is { } cause)
        {
            Guard.Unowned.Run(() => (options.OnError ?? Print)(hidden.Id, cause));
        }
    }

    /// <summary>Runs no application code, so it can be called under a lock.</summary>
    public static RpcException ForPeer(RpcException error, RpcOptions options)
    {
        var told = options.SendTraces ? error.WithTrace() : error;
        if (HiddenPartOf(error, options) is not { } hidden)
        {
            return told;
        }

        if (!hidden.IsLogged)
        {
            Guard.Unowned.Queue(static one => Log(one.error, one.options), (error, options));
        }

        // A handler has lost a connection of its own. The caller's connection is intact, and the call may have had an effect.
        var type = error.Type == RpcErrorType.Disconnected ? RpcErrorType.Failed : error.Type;
        return options.SendTraces
            ? new(type, told.Message, told.RemoteTrace)
            : new(type, $"the handler has failed; the log of its process has the cause, as error {hidden.Id}");
    }

    private static PrivateError? HiddenPartOf(RpcException error, RpcOptions options) =>
        error.Type == RpcErrorType.Disconnected && options.RelaysDisconnects ? null : error.Private;

    private static void Print(string id, Exception cause) =>
        Console.Error.WriteLine($"Wetware: a handler has failed with error {id}: {cause}");
}
