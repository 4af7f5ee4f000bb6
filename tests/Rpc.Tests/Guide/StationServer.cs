namespace Wetware.Rpc.Tests.Guide;

internal sealed class StationServer : Station.IServer
{
    public ValueTask ReadAsync(CallContext<Station.ReadParams.Reader, Station.ReadResults.Builder> call)
    {
        call.Results.Celsius = 21.5;
        return default;
    }

    public async ValueTask WatchAsync(CallContext<Station.WatchParams.Reader, Station.WatchResults.Builder> call)
    {
        var sink = call.Params.Sink;
        var readings = AsyncEnumerable.Range(0, call.Params.Count).Select(i => 20.0 + i);
        await sink.SendAllAsync(readings, sink.PushAsync, call.Cancellation);
    }
}
