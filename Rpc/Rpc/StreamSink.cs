using System.ComponentModel;
using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>Serves the object that receives a stream, and returns its items as a sequence. Generated clients call this.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StreamSink
{
    /// <summary>
    /// Each enumeration creates a sink, and makes the call that passes it to the sender. The sequence ends when that call has returned and
    /// the sender has released the sink. Leaving the loop early cancels the call, and fails the sender's stream.
    /// </summary>
    /// <param name="method">The sink's streaming method.</param>
    /// <param name="signals">
    /// The sink's methods without parameters and results, such as <c>done</c>, which succeed. A call of any other method fails the sequence.
    /// </param>
    /// <param name="start">Makes the call. The sink is borrowed.</param>
    /// <param name="select">Copies an item out of the parameters of a streaming call.</param>
    /// <param name="cancellationToken">Stops the sequence.</param>
    /// <exception cref="RpcException">The call failed, or the connection was lost. Thrown after the received items.</exception>
    public static async IAsyncEnumerable<T> ReadAsync<TParams, T>(
        (ulong InterfaceId, ushort MethodId) method,
        (ulong InterfaceId, ushort MethodId)[] signals,
        Func<Capability, Answer> start,
        Func<TParams, T> select,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
        where TParams : struct, IStructReader<TParams>
    {
        ArgumentNullException.ThrowIfNull(signals);
        ArgumentNullException.ThrowIfNull(start);
        ArgumentNullException.ThrowIfNull(select);
        cancellationToken.ThrowIfCancellationRequested();
        var server = new Server<TParams, T>(method, signals, select);
        using var call = server.Start(start);
        await foreach (var item in server.Items.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return item;
        }
    }

    private sealed class Server<TParams, T>((ulong, ushort) method, (ulong, ushort)[] signals, Func<TParams, T> select)
        : ICapabilityServer,
            IPeerLossListener,
            IDisposable
        where TParams : struct, IStructReader<TParams>
    {
        private readonly TaskCompletionSource _released = new();
        private volatile CloseReason? _loss;

        public Inflow<T> Items { get; } = new(Limits.SinkItemsMax);

        public Answer Start(Func<Capability, Answer> start)
        {
            Answer call;
            using (var sink = Capability.Serve(this))
            {
                call = start(sink);
            }

            _ = EndAfterAsync(call);
            return call;
        }

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            if ((interfaceId, methodId) == method)
            {
                return Items.TakeAsync(call, Select(call));
            }

            if (Array.IndexOf(signals, (interfaceId, methodId)) >= 0)
            {
                return default;
            }

            var name = call.MethodName ?? $"method {methodId} of interface @0x{interfaceId:x}";
            var error = new RpcException(
                RpcErrorType.Unimplemented,
                $"the sender called {name}, which this sink does not read; implement its IServer"
            );
            Items.Complete(error.Copy());
            return ValueTask.FromException(error);
        }

        public ClientHook? PeerLost(CloseReason reason)
        {
            _loss = reason;
            return null;
        }

        public void Dispose() => _released.TrySetResult();

        private async Task EndAfterAsync(Answer call)
        {
            try
            {
                await call.ConfigureAwait(false);

                // A call to a local object would keep its parameters, and so the sink, as long as its answer.
                call.ReleaseParams();
                await _released.Task.ConfigureAwait(false);
                Items.Complete(_loss?.ToException());
            }
            catch (Exception failure)
            {
                Items.Complete(failure);
            }
        }

        private T Select(CallContext call)
        {
            try
            {
                return select(new CallContext<TParams, StreamResult.Builder>(call).Params);
            }
            catch (Exception failure)
            {
                Items.Complete(failure);
                throw new RpcException("the receiver of the stream has failed to read an item");
            }
        }
    }
}
