using Wetware.Fuzz.Processes;

namespace Wetware.Host.Tests.Net;

public sealed class PortsTests
{
    [Fact]
    public void A_reserved_port_is_not_given_out_again_although_nothing_listens_there()
    {
        // Without reservations, 400 random ports would almost always include a duplicate.
        var ports = new int[400];
        var reservations = Enumerable.Range(0, ports.Length).Select(i => Ports.Reserve(out ports[i])).ToList();
        reservations.ForEach(static reservation => reservation.Dispose());
        Assert.Distinct(ports);
    }
}
