using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// A reference to a channel. Values are received in the order in which they were sent, each by one receiver. Disposing the reference does
/// not close the channel. Safe for concurrent use. Every method throws <see cref="RemoteChannelClosedException"/> if the channel is closed,
/// and <see cref="WetwareException"/> if its node refuses the call or is lost, or if the reference does not allow the operation.
/// </summary>
public sealed class RemoteChannel : IDisposable
{
    private readonly Chan.Client<PointerReader, PointerBuilder> _channel;

    internal RemoteChannel(Chan.Client<PointerReader, PointerBuilder> channel) => _channel = channel;

    /// <summary>The capability, to be sent elsewhere. This object still owns it.</summary>
    public Capability Capability => _channel.Capability;

    /// <summary>Creates a channel reference from a capability, such as one that was received from another channel.</summary>
    /// <param name="capability">The capability. The caller still owns its reference.</param>
    public static RemoteChannel From(Capability capability)
    {
        ArgumentNullException.ThrowIfNull(capability);
        return new RemoteChannel(new Chan.Client<PointerReader, PointerBuilder>(capability.AddRef()));
    }

    /// <summary>Sends bytes. Returns when a receiver has them, or when they are in the buffer.</summary>
    /// <param name="data">The bytes.</param>
    /// <param name="cancellationToken">
    /// Cancels the operation. If the cancellation comes too late, the bytes may have been sent although this method throws <see
    /// cref="OperationCanceledException"/>.
    /// </param>
    public Task SendAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken = default) =>
        SendAsync(value => value.SetData(data.Span), cancellationToken);

    /// <summary>Sends a reference. Returns when a receiver has it, or when it is in the buffer.</summary>
    /// <param name="capability">The capability. The caller still owns its reference.</param>
    /// <param name="cancellationToken">Cancels the operation, unless it is too late.</param>
    public Task SendAsync(Capability capability, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(capability);
        return SendAsync(value => Capability.Write(value, capability), cancellationToken);
    }

    /// <summary>Receives the oldest value. Waits until there is one.</summary>
    /// <param name="cancellationToken">Stops waiting. A value that the node delivers at the same moment is lost.</param>
    public Task<ChannelItem> ReceiveAsync(CancellationToken cancellationToken = default) =>
        CallAsync(
            async () =>
            {
                using var answer = _channel.Recv(more: 0, cancellationToken);
                return Read((await answer.ConfigureAwait(false)).Value);
            },
            cancellationToken
        );

    /// <summary>Receives values until the channel is closed and empty.</summary>
    public async IAsyncEnumerable<ChannelItem> ReceiveAllAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            ChannelItem item;
            try
            {
                item = await ReceiveAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RemoteChannelClosedException)
            {
                yield break;
            }

            yield return item;
        }
    }

    /// <summary>Closes the channel for new values. Waiting sends fail. Buffered values can still be received.</summary>
    public Task CloseAsync(CancellationToken cancellationToken = default) =>
        CallAsync(
            async () =>
            {
                using var answer = _channel.AsCloser().Close(cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Creates another reference to the channel, which allows only the operations that <c>rights</c> names. It must be disposed separately.
    /// </summary>
    public Task<RemoteChannel> RestrictAsync(ChannelRights rights, CancellationToken cancellationToken = default) =>
        CallAsync(
            async () =>
                new RemoteChannel(
                    new Chan.Client<PointerReader, PointerBuilder>(await RestrictedAsync(rights, cancellationToken).ConfigureAwait(false))
                ),
            cancellationToken
        );

    /// <summary>Releases the reference.</summary>
    public void Dispose() => _channel.Dispose();

    /// <summary>Sends the first value, and as many of the following ones as the buffer takes at once. Returns the number of all those.</summary>
    internal Task<int> SendLeadingAsync(ReadOnlyMemory<byte[]> values, CancellationToken cancellationToken) =>
        CallAsync(
            async () =>
            {
                var request = _channel.AsSender().SendRequest();
                request.Params.InitValue().SetData(values.Span[0]);
                var more = request.Params.InitMore(values.Length - 1);
                for (var i = 1; i < values.Length; i++)
                {
                    more.SetData(i - 1, values.Span[i]);
                }

                using var answer = request.Send(cancellationToken);
                return 1 + (int)Math.Min((await answer.ConfigureAwait(false)).More, values.Length - 1);
            },
            cancellationToken
        );

    /// <summary>Waits for the oldest value, and also receives some that follow it in the buffer, up to a number in all.</summary>
    internal Task<List<ChannelItem>> ReceiveSomeAsync(uint most, CancellationToken cancellationToken) =>
        CallAsync(
            async () =>
            {
                using var answer = _channel.Recv(most - 1, cancellationToken);
                var results = await answer.ConfigureAwait(false);
                List<ChannelItem> items = [Read(results.Value)];
                foreach (var data in results.More)
                {
                    items.Add(new(data.ToArray(), null));
                }

                return items;
            },
            cancellationToken
        );

    private static ChannelItem Read(PointerReader value)
    {
        try
        {
            return value.Kind == PointerKind.Capability
                ? new ChannelItem(default, Capability.Read(value).AddRef())
                : new ChannelItem(value.GetData().ToArray(), null);
        }
        catch (DecodeException failure)
        {
            throw new WetwareException(FailureReason.Unsupported, "the received value is neither data nor a capability", failure);
        }
    }

    private static async Task<T> CallAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await RpcFailures.TranslateAsync(call, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure)
            when (failure.Reason is FailureReason.Closed or FailureReason.Unsupported && !cancellationToken.IsCancellationRequested)
        {
            throw failure.Reason == FailureReason.Closed
                ? new RemoteChannelClosedException(failure)
                : new WetwareException(FailureReason.Denied, "the reference does not allow this operation: " + failure.Message, failure);
        }
    }

    private Task<bool> SendAsync(Action<PointerBuilder> write, CancellationToken cancellationToken) =>
        CallAsync(
            async () =>
            {
                var request = _channel.AsSender().SendRequest();
                write(request.Params.InitValue());
                using var answer = request.Send(cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    private async Task<Capability> RestrictedAsync(ChannelRights rights, CancellationToken cancellationToken)
    {
        switch (rights)
        {
            case ChannelRights.Send:
                using (var answer = _channel.AsSendCloser().NewSender(cancellationToken))
                {
                    return (await answer.ConfigureAwait(false)).Sender.Capability.AddRef();
                }

            case ChannelRights.SendAndClose:
                using (var answer = _channel.NewSendCloser(cancellationToken))
                {
                    return (await answer.ConfigureAwait(false)).SendCloser.Capability.AddRef();
                }

            case ChannelRights.Close:
                using (var answer = _channel.AsSendCloser().NewCloser(cancellationToken))
                {
                    return (await answer.ConfigureAwait(false)).Closer.Capability.AddRef();
                }

            case ChannelRights.Receive:
                using (var answer = _channel.NewRecver(cancellationToken))
                {
                    return (await answer.ConfigureAwait(false)).Recver.Capability.AddRef();
                }

            default:
                throw new ArgumentOutOfRangeException(nameof(rights));
        }
    }
}
