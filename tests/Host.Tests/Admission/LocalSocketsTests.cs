using System.Net;
using Wetware.Client.Net;

namespace Wetware.Host.Tests.Admission;

/// <summary>The rows have the form of Linux's tables. tests/Strangers/run has real sockets of two users.</summary>
public sealed class LocalSocketsTests
{
    private const string Four = "0100007F";
    private const string Mapped = "0000000000000000FFFF00000100007F";
    private const string Six = "00000000000000000000000001000000";

    [Theory]
    [InlineData("127.0.0.1", Four, Four, "1001", "1001")]
    [InlineData("::ffff:127.0.0.1", Mapped, Four, "1001", "1001")]
    [InlineData("127.0.0.1", Four, Mapped, "1001", "1001")]
    [InlineData("::1", Six, Six, "1001", "1001")]
    [InlineData("127.0.0.1", Four, Four, "1000", null)]
    [InlineData("127.0.0.1", Four, Four, "0", null)]
    [InlineData("127.0.0.1", Four, "0200007F", "1001", null)]
    public void Only_the_other_end_of_the_same_connection_counts(string address, string client, string server, string owner, string? found)
    {
        string[] rows =
        [
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
            Row($"{Four}:2276 {Four}:C351", "7"),
            Row($"{server}:2276 {server}:C350", owner),
            Row($"{client}:C350 {client}:2276", "1000"),
        ];
        var host = IPAddress.Parse(address);
        Assert.Equal(found, LocalSockets.FindOtherUser(rows, new(host, 50000), new(host, 8822)));

        static string Row(string ends, string user) => $"   0: {ends} 01 00000000:00000000 00:00000000 00000000 {user, 5}        0 4242 1";
    }
}
