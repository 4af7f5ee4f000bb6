using System.Text;
using Wetware.Cli.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.BadInput;

public sealed class MessageTextTests
{
    [Fact]
    public void Malformed_headers_are_reported_with_their_message()
    {
        var message = new ScannedMessage(7, MessageState.Ready, 0, "a"u8.ToArray(), new byte[] { 1 });
        Assert.Equal(
            """{"offset":7,"attempts":0,"state":"ready","malformedHeaders":true,"message":"a"}""",
            Encoding.UTF8.GetString(new MessageText(IsJson: true, IsHex: false).Line(message))
        );
    }
}
