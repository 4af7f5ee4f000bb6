using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Channels;

/// <summary>The operations on a channel. Each subclass is a permission: RPC reaches only the methods of its interface.</summary>
internal abstract class ChannelServer(LiveChannel channel) : IDisposable
{
    private readonly LiveChannel _channel = channel.Use();

    public ValueTask SendAsync(
        CallContext<Sender.SendParams.Reader<PointerReader, PointerBuilder>, Sender.SendResults.Builder<PointerReader, PointerBuilder>> call
    )
    {
        var value = HeldValue.From(call.Params.Value);
        if (call.Params.More is { Count: > 0 } more && _channel.TryBuffer(value))
        {
            call.Results.More = BufferLeading(more);
            return ValueTask.CompletedTask;
        }

        // Release the call's memory now: from here on, the copy of the value counts against the channel's limits.
        call.Untyped.ReleaseParams();
        return _channel.SendAsync(value, call.Cancellation);
    }

    public async ValueTask RecvAsync(
        CallContext<Recver.RecvParams.Reader<PointerReader, PointerBuilder>, Recver.RecvResults.Builder<PointerReader, PointerBuilder>> call
    )
    {
        var most = call.Params.More;
        await _channel.ReceiveAsync(value => value.Write(call.Results.InitValue()), call.Cancellation).ConfigureAwait(false);
        if (most > 0 && !call.Cancellation.IsCancellationRequested)
        {
            var taken = _channel.TakeData(most);
            var more = call.Results.InitMore(taken.Count);
            for (var i = 0; i < taken.Count; i++)
            {
                more.SetData(i, taken[i]);
            }
        }
    }

    public ValueTask CloseAsync(CallContext<Closer.CloseParams.Reader, Closer.CloseResults.Builder> _)
    {
        _channel.Close();
        return ValueTask.CompletedTask;
    }

    public ValueTask NewSenderAsync(
        CallContext<
            SendCloser.NewSenderParams.Reader<PointerReader, PointerBuilder>,
            SendCloser.NewSenderResults.Builder<PointerReader, PointerBuilder>
        > call
    )
    {
        using var sender = Sender.Client<PointerReader, PointerBuilder>.Serve(new SenderServer(_channel));
        call.Results.SetSender(sender);
        return ValueTask.CompletedTask;
    }

    public ValueTask NewCloserAsync(
        CallContext<
            SendCloser.NewCloserParams.Reader<PointerReader, PointerBuilder>,
            SendCloser.NewCloserResults.Builder<PointerReader, PointerBuilder>
        > call
    )
    {
        using var closer = Closer.Client.Serve(new CloserServer(_channel));
        call.Results.SetCloser(closer);
        return ValueTask.CompletedTask;
    }

    public ValueTask NewSendCloserAsync(
        CallContext<
            Chan.NewSendCloserParams.Reader<PointerReader, PointerBuilder>,
            Chan.NewSendCloserResults.Builder<PointerReader, PointerBuilder>
        > call
    )
    {
        using var both = SendCloser.Client<PointerReader, PointerBuilder>.Serve(new SendCloserServer(_channel));
        call.Results.SetSendCloser(both);
        return ValueTask.CompletedTask;
    }

    public ValueTask NewRecverAsync(
        CallContext<
            Chan.NewRecverParams.Reader<PointerReader, PointerBuilder>,
            Chan.NewRecverResults.Builder<PointerReader, PointerBuilder>
        > call
    )
    {
        using var recver = Recver.Client<PointerReader, PointerBuilder>.Serve(new RecverServer(_channel));
        call.Results.SetRecver(recver);
        return ValueTask.CompletedTask;
    }

    public void Dispose() => _channel.Release();

    /// <summary>Puts values into the buffer until one does not fit, and returns their number.</summary>
    private uint BufferLeading(PointerListReader<DataReader> values)
    {
        var count = 0;
        try
        {
            for (; count < values.Count; count++)
            {
                var value = HeldValue.From(values[count]);
                if (!_channel.TryBuffer(value))
                {
                    value.Dispose();
                    break;
                }
            }
        }
        catch (Exception failure) when (failure is WetwareException or DecodeException)
        {
            // The earlier values are sent. The caller meets this failure when it sends the next one first.
        }

        return (uint)count;
    }

    private sealed class SenderServer(LiveChannel channel) : ChannelServer(channel), Sender.IServer<PointerReader, PointerBuilder>;

    private sealed class RecverServer(LiveChannel channel) : ChannelServer(channel), Recver.IServer<PointerReader, PointerBuilder>;

    private sealed class CloserServer(LiveChannel channel) : ChannelServer(channel), Closer.IServer;

    private sealed class SendCloserServer(LiveChannel channel) : ChannelServer(channel), SendCloser.IServer<PointerReader, PointerBuilder>;
}
