namespace Wetware.Rpc.Tests.Guide;

internal sealed class SinkServer(Inflow<double> readings) : Sink.IServer
{
    public ValueTask PushAsync(CallContext<Sink.PushParams.Reader, StreamResult.Builder> call) =>
        readings.TakeAsync(call.Untyped, call.Params.Celsius);
}
