using System.Net;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

/// <summary>A new node skips its wait for an older cluster only if none can reach it.</summary>
public sealed class LocalNeighboursTests
{
    [Theory]
    [InlineData("127.0.0.1:9000", "127.0.0.1:9000 0.0.0.0:80 127.0.0.53:53", "127.0.0.1:9000 0.0.0.0:68 127.0.0.53:53", true)]
    [InlineData("127.0.0.1:9000", "127.0.0.1:9000 0.0.0.0:9001", "127.0.0.1:9000 0.0.0.0:9001", false)]
    [InlineData("127.0.0.1:9000", "127.0.0.1:9000 127.0.0.2:9000", "127.0.0.1:9000 127.0.0.2:9000", false)]
    [InlineData("0.0.0.0:9000", "0.0.0.0:9000", "0.0.0.0:9000", false)]
    [InlineData("127.0.0.1:9000", "", "", false)]
    public void Only_a_whole_table_without_another_node_counts(string own, string tcp, string udp, bool isAlone) =>
        Assert.Equal(isAlone, LocalNeighbours.AreNone(Parse(own), Parse(tcp), Parse(udp)));

    private static IPEndPoint[] Parse(string list) => [.. list.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPEndPoint.Parse)];
}
