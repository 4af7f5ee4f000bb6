namespace Wetware.Rpc.Tests.Guide;

internal sealed class RounderServer : Rounder.IServer
{
    private readonly Inflow<double> _items = new(itemsMax: 64);

    public ValueTask PushAsync(CallContext<Rounder.PushParams.Reader, StreamResult.Builder> call) =>
        _items.TakeAsync(call, call.Params.Celsius);

    public ValueTask DoneAsync(CallContext<Rounder.DoneParams.Reader, Rounder.DoneResults.Builder> call)
    {
        _items.Complete();
        return default;
    }

    public async ValueTask ReadAsync(CallContext<Rounder.ReadParams.Reader, Rounder.ReadResults.Builder> call)
    {
        var sink = call.Params.Sink;
        await sink.SendAllAsync(_items.ReadAsync().Select(celsius => Math.Round(celsius)), sink.PushAsync, call.Cancellation);
    }
}
