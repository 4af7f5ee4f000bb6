namespace Wetware.Rpc;

/// <summary>Methods for all generated clients.</summary>
public static class ClientExtensions
{
    /// <summary>
    /// Creates a reference whose calls pass through an interceptor, as do the calls to all capabilities that they return. It works for
    /// local and remote objects. A pipelined call (one to a capability in results that have not arrived) waits at the interceptor for those
    /// results.
    /// </summary>
    /// <param name="client">The client to wrap. It stays valid, and you must still dispose it.</param>
    /// <param name="interceptor">Called by several threads at the same time.</param>
    public static TClient Intercept<TClient>(this TClient client, CallInterceptor interceptor)
        where TClient : struct, ICapabilityClient<TClient> => TClient.From(new Membrane(interceptor).ToOutside(client.Capability));

    /// <summary>Streams a sequence as fast as the receiver takes it. Completes when the receiver has handled every item.</summary>
    /// <param name="client">The receiver. This method does not dispose it.</param>
    /// <param name="items">The sequence.</param>
    /// <param name="send">Calls a streaming method of <paramref name="client"/>.</param>
    /// <param name="cancellationToken">Stops the sequence and the waiting. Items that were sent still arrive.</param>
    /// <exception cref="RpcException">A call of the stream failed.</exception>
    public static async Task SendAllAsync<TClient, T>(
        this TClient client,
        IAsyncEnumerable<T> items,
        Func<T, CancellationToken, ValueTask> send,
        CancellationToken cancellationToken = default
    )
        where TClient : struct, ICapabilityClient<TClient>
    {
        await foreach (var item in items.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            await send(item, cancellationToken).ConfigureAwait(false);
        }

        await client.Capability.Hook.WhenStreamIdleAsync(cancellationToken).ConfigureAwait(false);
    }
}
