using System.Text;
using Wetware.Linearizability;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>Parses the replies of a state machine's replica into their status and body.</summary>
internal static class Replies
{
    public static MachineStatus StatusOf(ReadOnlySpan<byte> reply, bool isQuery, out byte[] body)
    {
        var status = (MachineStatus)reply[0];
        var items = reply[1..];
        body =
        [
            .. !isQuery && status == MachineStatus.Ok && MachineRequest.TryReadItem(ref items, out var item, out status)
                ? item
                : reply[1..],
        ];
        return status;
    }

    /// <summary>A reply for a report.</summary>
    public static string Show(byte[] reply, bool isQuery, Func<byte[], string> showOutput) =>
        StatusOf(reply, isQuery, out var body) switch
        {
            MachineStatus.Ok => showOutput(body),
            MachineStatus.Rejected => $"the rejection {ValueText.Of(Encoding.UTF8.GetString(body))}",
            var other => other.ToString(),
        };

    /// <summary>Formats bytes for a report: as text if they are printable ASCII, and otherwise in hexadecimal.</summary>
    public static string Show(ReadOnlySpan<byte> bytes) =>
        bytes.ContainsAnyExceptInRange((byte)' ', (byte)'~')
            ? ValueText.Printable($"0x{Convert.ToHexString(bytes)}")
            : ValueText.Of(Encoding.ASCII.GetString(bytes));
}
