namespace Wetware.Rpc.Tests.Guide;

internal sealed class WeatherServer : Weather.IServer
{
    public ValueTask StationAsync(CallContext<Weather.StationParams.Reader, Weather.StationResults.Builder> call)
    {
        if (call.Params.Name.ToString() != "roof")
        {
            throw new RpcException("there is no such station");
        }

        using var station = Station.Client.Serve(new StationServer());
        call.Results.SetStation(station);
        return default;
    }
}
